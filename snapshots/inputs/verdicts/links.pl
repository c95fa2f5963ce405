BEGIN { require '/app/http.pl' }
my %saved = map /^(\d+) (\S+)$/, lines '/data/links';
my %links = $ARGV[0] eq 'memory' ? () : %saved;

serve {
    my ($way, $id) = $_[0] =~ m{ /(\w+)\D*(\d*)};
    if ($_[0] =~ /^POST/) {
        return 303, '/' if $way eq 'ignore';
        save '/data/links', "\n$id " . ($saved{$id} = $links{$id} = substr $_[1], 4);
        return $way eq 'form' ? (303, '/') : (201, '{}');
    }
    my ($link, $hit) = ($links{$id}, $links{$id} ? '"a1"' : '');
    return 200, join ' ', 'links:', sort values %links if $way eq 'page';
    return 302, $link // '/' if $way eq 'follow';
    return 302, '/login' if $way eq 'private';
    return 200, qq({"query":"/to-$id","page":1,"size":9,"ids":[$hit]}) if $way eq 'search';
    return 200, qq({"query":"/to-$id","page":1,"total":) . !!$link * 1 . '}' if $way eq 'count';
    return 404, '{}' unless $saved{$id};
    return 200, qq({"id":$id,"url":"$saved{$id}","previews":[$hit]}) if $way eq 'previews';
    return $link ? (200, $link) : (500, 'cannot decrypt');
};
