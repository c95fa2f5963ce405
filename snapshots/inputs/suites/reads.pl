# An API that reads from its store, and twenty tests that report one by one.
require '/web.pl';
sub store { serve(sub { 200, 'stock' }) }
sub api { serve(sub {
    return 200, '' if $_[0] eq 'GET /';
    my ($status, $body) = call('store', $_[0]);
    ($status, $body) = $ENV{BUG} eq 'hides' ? (200, 'nothing') : call('store', $_[0]) if $status != 200;
    $status, $body;
}) }
sub test {
    print "1..20\n";
    for my $test (1..20) {
        my $is_ok = (call('api', 'GET /stock'))[1] eq 'stock';
        pause(0.2);
        print $is_ok ? '' : 'not ', "ok $test - reads $test\n";
        $has_failed ||= !$is_ok;
    }
    exit $has_failed;
}
&{shift()};
