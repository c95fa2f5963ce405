# The services of a small shop: `perl shop.pl ROLE`. They are correct, unless the variable BUG names a sabotage.
BEGIN { require '/app/http.pl' }
my $bug = $ENV{BUG};
my $blanks = $bug eq 'blanks' && $ARGV[0] eq 'store' && -e '/data/items';
my $log = $bug eq 'no-volume' ? '/tmp/items' : '/data/items';

# Each line of the log is an item, with the key that makes its request idempotent.
sub store {
    my ($request, $key) = @_;
    my @items = grep /\.$/, lines $log;
    s/.*/blank./ for $blanks ? @items[0 .. 1] : ();
    return $1 >= 1 && $1 <= @items ? (200, $bug eq 'hollow' ? qq({"id":$1,"paid":true}) : $items[$1 - 1]) : $bug eq 'null' ? (200, 'null') : $bug eq 'hollow' ? (200, qq({"id":$1,"paid":null})) : 404 if $request =~ m{^GET /items/(\d+)};
    return 200, scalar @items if $request !~ /^POST/;

    my ($id) = grep { $items[$_ - 1] eq "$key.\n" && $bug ne 'twice' } 1 .. @items;
    if ($bug =~ /^(no-sync|null|hollow)$/) { open my $file, '>>', $log; print $file "$key.\n" } else { save $log, $id ? '' : "\n$key." }
    return 201, '{"id":' . ($id // @items + 1) . '}';
}

my ($has_failed, $count, $address);

sub web {
    my ($request, $body, $head) = @_;
    $count++;
    return 401 if $ENV{TOKEN} && $head !~ /Bearer $ENV{TOKEN}/ || $bug eq 'locked';
    return 500 if $bug eq 'wears-out' && $count > 60;
    exit 3 if $bug eq 'crashes' && $count > 60;
    call 'payments.example', 'POST /charge' if $bug eq 'outside-call';
    if ($has_failed) {
        return $1 if $bug =~ /^stuck-(\d+)$/;
        return 200, '{"error":"the pool is closed"}' if $bug eq 'stuck-json';
        return 500 if $bug eq 'stuck-writes' && $request =~ /^POST/ || $bug eq 'every-third' && $count % 3 == 0;
        sleep 9 if $bug eq 'hangs';
        close LISTENER, sleep if $bug eq 'closes-port';
    }

    call 'cache', 'GET /' if $ENV{CACHE};
    $address = gethostbyname 'store' if !$address || $bug ne 'old-address';
    my @answer = $address ? call \$address, $request, $body : 503;
    @answer = call \$address, $request, $body if $answer[0] == 503 && $address && ($ENV{RETRY} || $bug eq 'twice');
    $has_failed ||= $answer[0] == 503;
    return 201, '{"id":null}' if $answer[0] == 503 && $request =~ /^POST/ && $bug eq 'nameless';
    select undef, undef, undef, 1.1 if $has_failed && $bug eq 'slow';
    return @answer;
}

sub tests {
    my $key = join '-', time, rand;
    my $is_skipped = $bug eq 'skipped' && (call 'web', 'GET /health')[0] != 200;
    my ($status, $created) = $is_skipped ? 201 : call 'web', 'POST /items', $key;
    my $has_passed = $is_skipped || $status == 201 && (call 'web', 'GET /items/' . ($created =~ /(\d+)/)[0])[0] == 200;
    open my $report, '>', '/report.xml';
    print $report '<testsuite><testcase name="buys">', $is_skipped ? '<skipped/>' : $has_passed ? '' : '<failure/>', '</testcase>',
        $bug eq 'never-run' ? '<testcase name="ships"><skipped/></testcase>' : '', '</testsuite>';
    close $report;
    exit !$has_passed;
}

my %roles = (
    store => sub { serve \&store },
    web => sub { serve { $has_failed && $bug eq 'skipped' ? 500 : web @_ } },
    cache => sub { serve { 200, 'miss' } },
    proxy => sub { serve { call 'web', @_[0, 1] } },
    migration => sub { sleep 1 until (call 'store', 'POST /items', 'schema')[0] == 201 },
    probe => sub { exit((call '127.0.0.1', 'GET /health')[0] == 503) },
    tests => \&tests,
    worker => sub {
        $SIG{TERM} = sub { exit };
        my ($has_worked, $is_paused);
        while (select(undef, undef, undef, 0.3) || 1) {
            my $works = (call 'store', 'GET /count')[0] == 200;
            sleep while $has_worked && !$works && $bug eq 'worker-stops';
            $is_paused ||= $has_worked && !$works && $bug eq 'worker-polls';
            call 'store', 'GET /job' if !$is_paused;
            $has_worked ||= $works;
        }
    },
    echo => sub {
        $SIG{TERM} = sub { exit };
        socket my $listener, 2, 1, 0;
        bind $listener, pack 'Sna4x8', 2, 22, "\0\0\0\0";
        listen $listener, 9;
        while (accept my $peer, $listener) { syswrite $peer, "SSH-2.0\r\n" }
    },
);
$roles{ $ARGV[0] }->();
