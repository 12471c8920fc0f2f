#!/usr/bin/perl
# A minimal variant of whoami.pl for up to 1,000 clients. One process serves all connections, and /stream sends one line
# per second.
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;

$SIG{TERM} = sub { exit 0 };
$SIG{PIPE} = 'IGNORE';
my $listener = IO::Socket::INET->new(LocalPort => 80, Listen => 4096, ReuseAddr => 1)
    or die "cannot listen on port 80: $!\n";
my $readable = IO::Select->new($listener);
my ($last_tick, @streams) = (0);
while (1) {
    for my $socket ($readable->can_read(0.1)) {
        if ($socket == $listener) {
            $readable->add(scalar $listener->accept);
            next;
        }
        $readable->remove($socket);
        sysread $socket, my $request, 4096 or next;
        syswrite $socket, "HTTP/1.0 200 OK\r\n\r\nHostname: crowd\nRemoteAddr: " . $socket->peerhost . "\n";
        push @streams, $socket if $request =~ m{^GET /stream};
    }
    next if $last_tick == time;
    $last_tick = time;
    @streams = grep { syswrite $_, "more\n" } @streams;
}
