# A service that answers in JSON. It is correct, unless its argument names a bug that a restart brings out.
BEGIN { require '/app/http.pl' }
my ($bug) = @ARGV;
my $log = $bug eq 'no-volume' ? '/bookings' : '/data/bookings';
my $old = () = grep /\.$/, lines $log;
my $forgotten = $bug =~ /^(number|total)$/ ? $old : 0;
save '/data/starts', 1 if $bug =~ /^(seeds|grows)$/;
my $starts = () = lines '/data/starts';
my (%is_cancelled, %reads, @recent);

serve {
    my ($request, $body) = @_;
    my $count = () = grep /\.$/, lines $log;
    if ($request eq 'POST /bookings') {
        save $log, "\n" . ($count + 1 - ($bug eq 'number' && $forgotten)) . '.';
        push @recent, time;
        return 201, '{"id":' . ($bug eq 'canned' ? 1 : $count + 1) . '}';
    }
    if ($request =~ m{^(POST|GET) /cancellations/(\d+)}) {
        my ($method, $id) = ($1, $2);
        return $is_cancelled{$id} || grep(/^$id$/, lines '/data/cancelled') ? 200 : (200, 'open') if $method eq 'GET';
        $bug eq 'cancel' ? $is_cancelled{$id} = 1 : save '/data/cancelled', "\n$id";
        return 201;
    }
    return 200, '<!DOCTYPE html>' if $request =~ m{/api/|/no-such};
    return 200, '[' . join(',', ('"day","week"') x $starts) . ']' if $request eq 'GET /rates' && $bug eq 'seeds';
    return 200, '[' . join(',', 1 .. 2 * $starts) . ']' if $request eq 'GET /rates' && $bug eq 'grows';
    return 200, $old ? '<h1>Service unavailable</h1>' : '<h1>Rates</h1>' if $request eq 'GET /rates' && $bug eq 'page';
    return 200, $bug eq 'rates' && $old ? '[]' : '[1,2]' if $request eq 'GET /rates';
    @recent = grep { $_ > time - 5 } @recent;
    return 200, '{"uptime":' . (time - $^T) . ',"recent":' . @recent . ',"total":' . ($count - ($bug eq 'total' && $forgotten) + ($bug eq 'double' && $old)) . '}' if $request eq 'GET /bookings';

    my ($id) = $request =~ /(\d+)/;
    return 404 if !$id || $id > $count || $bug eq 'segment' && $id > 45 && $id <= $old;
    my ($number, $is_old) = ((grep /\.$/, lines $log)[$id - 1] + 0, $id <= $old);
    my $note = $bug eq 'note' && $is_old || $bug eq 'unstored' ? '' : 'window';
    my $price = $bug eq 'price' && $is_old ? 1200 : 12;
    my $is_stuck = $bug eq 'job' && $id == $old || $bug eq 'worker' && $id > 20 || $bug eq 'idle';
    my $status = $bug eq 'failing' ? 'failed' : !$reads{$id}++ && !$is_old || $is_stuck ? 'pending' : $bug eq 'reset' && $is_old ? 'cancelled' : $id % 7 ? 'confirmed' : 'failed';
    my $cents = $bug eq 'cents' && $is_old ? 1200 + $id : 1200;
    return 200, qq({"id":$id,"number":$number,"note":"$note","price":$price,"cents":$cents,"status":"$status"});
};
