use Http;

sub found { my ($path, $pattern) = @_; join('', lines $path) =~ $pattern or die "nothing in $path"; $1 }

my ($hook) = $ENV{HOOK_URL} =~ m{//store(.*)};
my ($decoded) = $ENV{ENCODED_URL} =~ m{:(\w+%.*)@};
$decoded =~ s/%(..)/chr hex $1/ge;
my @secrets = (
    @ARGV, @ENV{qw(DATABASE_URL SIGNER CONNECTION HOOK_URL QUOTED OF_SHELL OF_ENV_FILE)},
    $ENV{CONNECTION} =~ /Pwd=(.*)/, $decoded,
    $ENV{QUOTED} =~ s/(\W)/sprintf '%%%02X', ord $1/ger, $ENV{QUOTED} =~ s/(["\\])/\\$1/gr, $ENV{QUOTED} =~ s/(\W)/'&#' . ord($1) . ';'/ger,
    found('/run/secrets/of-file', qr/(.+)/), found('/run/secrets/of-variable', qr/(.+)/),
    found('/of-file', qr/signer = (.+)/), found('/of-variable', qr/(.+)/),
    found('/etc/settings.yaml', qr/password: (.+)/), found('/conf/deep/keys.json', qr/"signer":"(.+?)"/),
);

# The word `spoken` is in no input but this code, so a file that has it holds what the program has said.
serve {
    my ($request, undef, $head) = @_;
    return 500, "spoken $ENV{SIGNER} $ENV{DATABASE_URL}" if $request =~ /report/;
    return 200, "signed" if $request =~ /signed/;
    $dead ||= (call 'store', "POST $hook")[0] != 200;
    return 200, qq(<a href="/report">a</a> <a href="/signed/$ENV{SIGNER}">b</a>) unless $dead;
    unless ($has_logged++) {
        print "error: spoken $_\n" for @secrets, $head =~ /Cookie: \w+=(\w+)/;
        print "error: spoken settings $ENV{PUBLIC} unreachable_backend\n";
    }
    return 500, qq({"error":"spoken","token":"$secrets[$turn++ % @secrets]"});
};
