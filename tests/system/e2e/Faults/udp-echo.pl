#!/usr/bin/perl
# Replies to each IPv4 or IPv6 datagram on UDP port 80 with its length.
# On TCP port 80, the kernel accepts connections that are never read, as for an application that hangs.
use strict;
use warnings;
use Socket;

$SIG{TERM} = sub { exit 0 };    # PID 1 ignores signals that it does not handle.
socket(my $socket, AF_INET6, SOCK_DGRAM, 0) or die "cannot create a socket: $!\n";
setsockopt($socket, Socket::IPPROTO_IPV6, Socket::IPV6_V6ONLY, 0);
bind($socket, pack_sockaddr_in6(80, Socket::IN6ADDR_ANY)) or die "cannot bind to port 80: $!\n";
socket(my $listener, AF_INET6, SOCK_STREAM, 0) or die "cannot create a socket: $!\n";
setsockopt($listener, Socket::IPPROTO_IPV6, Socket::IPV6_V6ONLY, 0);
bind($listener, pack_sockaddr_in6(80, Socket::IN6ADDR_ANY)) or die "cannot bind to TCP port 80: $!\n";
listen($listener, 4096) or die "cannot listen on TCP port 80: $!\n";
while (1) {
    my $from = recv($socket, my $datagram, 65536, 0) or next;
    send($socket, length $datagram, 0, $from);
}
