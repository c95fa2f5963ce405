# A service that answers in JSON. It is correct, unless its argument names a bug that a restart brings out.
BEGIN { require '/app/http.pl' }
my ($bug) = @ARGV;
my $log = $bug eq 'no-volume' ? '/bookings' : '/data/bookings';
my $old = () = grep /\.$/, lines $log;
my ($forgotten, %is_cancelled) = $bug =~ /^(number|total)$/ ? $old : 0;

serve {
    my ($request, $body) = @_;
    my $count = () = grep /\.$/, lines $log;
    if ($request eq 'POST /bookings') {
        save $log, "\n" . ($count + 1 - ($bug eq 'number' && $forgotten)) . '.';
        return 201, '{"id":' . ($count + 1) . '}';
    }
    if ($request =~ m{^(POST|GET) /cancellations/(\d+)}) {
        my ($method, $id) = ($1, $2);
        return $is_cancelled{$id} || grep(/^$id$/, lines '/data/cancelled') ? 200 : (200, 'open') if $method eq 'GET';
        $bug eq 'cancel' ? $is_cancelled{$id} = 1 : save '/data/cancelled', "\n$id";
        return 201;
    }
    return 200, $bug eq 'rates' && $old ? '[]' : '[1,2]' if $request eq 'GET /rates';
    return 200, '{"total":' . ($count - ($bug eq 'total' && $forgotten)) . '}' if $request eq 'GET /bookings';

    my ($id) = $request =~ /(\d+)/;
    return 404 if !$id || $id > $count || $bug eq 'segment' && $id > 45 && $id <= $old;
    my ($number, $is_old) = ((grep /\.$/, lines $log)[$id - 1] + 0, $id <= $old);
    my $note = $bug eq 'note' && $is_old ? '' : 'window';
    my $price = $bug eq 'price' && $is_old ? 1200 : 12;
    my $status = $id == $count || $bug eq 'job' && $id == $old ? 'pending' : 'confirmed';
    return 200, qq({"id":$id,"number":$number,"note":"$note","price":$price,"status":"$status"});
};
