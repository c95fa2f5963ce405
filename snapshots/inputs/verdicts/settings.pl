BEGIN { require '/app/http.pl' }
my %texts = $ARGV[0] eq 'memory' ? () : map /^(\S+) (\{.*\})$/, lines '/data/settings';

serve {
    my ($method, $path) = split ' ', $_[0];
    return 200, qq({"query":"$1","page":1,"size":9,"hits":[) . join(',', grep /"$1"/, values %texts) . ']}' if $path =~ /\?q=(.+)/;
    return 200, $texts{$path} // '{"theme":"default"}' if $method eq 'GET';
    save '/data/settings', "\n$path $_[1]";
    return 200, $texts{$path} = $_[1];
};
