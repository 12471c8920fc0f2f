#!/usr/bin/perl
# The web server of the end-to-end tests. It needs only perl-base. One process serves all connections, because forking
# for each of 100 connections per second takes a large share of a small machine.
#   GET /          returns the host name and the client's address.
#   GET /stream    sends a line every 100 ms until the client disconnects.
# With DRAIN_SECONDS in the environment, SIGTERM closes only the listener, and the process exits after that time.
use strict;
use warnings;
use IO::Handle;
use IO::Select;
use Socket;

my $is_draining = 0;
$SIG{ALRM} = sub { exit 0 };    # PID 1 ignores signals that it does not handle.
$SIG{TERM} = sub { alarm($ENV{DRAIN_SECONDS} || exit 0); $is_draining = 1 };
$SIG{PIPE} = 'IGNORE';
open my $file, '<', '/proc/sys/kernel/hostname' or die "cannot read the host name: $!\n";
chomp(my $name = <$file>);

sub create_listener {
    my $is_v6 = shift;
    socket(my $socket, $is_v6 ? AF_INET6 : AF_INET, SOCK_STREAM, 0) or return;
    setsockopt($socket, SOL_SOCKET, SO_REUSEADDR, 1);
    setsockopt($socket, Socket::IPPROTO_IPV6, Socket::IPV6_V6ONLY, 0) if $is_v6;
    bind($socket, $is_v6 ? pack_sockaddr_in6(80, Socket::IN6ADDR_ANY) : pack_sockaddr_in(80, INADDR_ANY)) or return;
    listen($socket, 4096) or return;
    return $socket;
}

sub format_address {
    my $from = shift;
    return sockaddr_family($from) == AF_INET6
        ? Socket::inet_ntop(AF_INET6, (unpack_sockaddr_in6($from))[1])
        : inet_ntoa((unpack_sockaddr_in($from))[1]);
}

sub create_response {
    my ($from, $request) = @_;
    my $body = "Hostname: $name\nRemoteAddr: $from\n$request\n";
    return "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: " . length($body) . "\r\n\r\n$body";
}

# perl-base has no Time::HiRes.
sub uptime {
    open my $uptime, '<', '/proc/uptime' or die "cannot read /proc/uptime: $!\n";
    return (split ' ', <$uptime>)[0];
}

my $listener = create_listener(1) || create_listener(0) or die "cannot listen on port 80: $!\n";
my $readable = IO::Select->new($listener);
my (%clients, @streams);

sub accept_client {
    my $from = accept(my $connection, $listener) or return;
    $connection->blocking(0);
    $clients{$connection} = { address => format_address($from), input => '' };
    $readable->add($connection);
}

# Responds to the complete requests that have arrived. Returns false if no further request is expected.
sub serve {
    my $connection = shift;
    my $client = $clients{$connection};
    sysread($connection, $client->{input}, 4096, length $client->{input}) or return 0;
    while ($client->{input} =~ s/^(.*?)\r?\n\r?\n//s) {
        my ($request) = split /\r?\n/, $1;
        if ($request =~ m{^GET /stream\b}) {
            syswrite $connection, "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nTransfer-Encoding: chunked\r\n\r\n";
            push @streams, $connection;
            return 0;
        }
        syswrite $connection, create_response($client->{address}, $request) or return 0;
        return 0 if $request =~ m{HTTP/1\.0$};
    }
    return length $client->{input} <= 65536;
}

my $chunk = sprintf "%x\r\n%s\n\r\n", length($name) + 1, $name;
my $next_chunk = 0;
while (1) {
    if ($is_draining && $listener->opened) {
        $readable->remove($listener);
        close $listener;
    }
    for my $socket ($readable->can_read(0.1)) {
        if ($socket == $listener) {
            accept_client();
        }
        elsif (!serve($socket)) {
            # Perl closes a socket when its last reference is removed.
            $readable->remove($socket);
            delete $clients{$socket};
        }
    }
    next if !@streams || uptime() < $next_chunk;
    $next_chunk = uptime() + 0.09;
    @streams = grep { syswrite $_, $chunk } @streams;
}
