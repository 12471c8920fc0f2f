#!/usr/bin/perl
# usage: acme-solver.pl HOST TOKEN KEY_AUTHORIZATION
# Responds to one HTTP-01 challenge on port 8089. Like the solver pod of cert-manager, it requires the original Host
# header and path.
use strict;
use warnings;
use IO::Socket::INET;

my ($host, $token, $key_authorization) = @ARGV;
$SIG{TERM} = sub { exit 0 };    # PID 1 ignores signals that it does not handle.
$SIG{PIPE} = 'IGNORE';
$SIG{CHLD} = 'IGNORE';
my $listener = IO::Socket::INET->new(LocalPort => 8089, Listen => 16) or die "cannot listen on port 8089: $!\n";
while (1) {
    my $connection = $listener->accept or next;
    next if fork;
    local $/ = "\r\n\r\n";
    my $request = <$connection> // exit;
    my $is_challenge = $request =~ m{^GET /\.well-known/acme-challenge/\Q$token\E }
        && $request =~ /^Host: \Q$host\E(:80)?\r$/mi;
    my ($status, $body) = $is_challenge ? ('200 OK', $key_authorization) : ('404 Not Found', '');
    print $connection "HTTP/1.1 $status\r\nConnection: close\r\nContent-Length: " . length($body) . "\r\n\r\n$body";
    exit;
}
