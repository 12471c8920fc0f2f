#!/usr/bin/perl
# Simulates MetalLB's speaker. The highest-ranked live node replies to ARP requests for an IP, even if another host also
# replies, and sends gratuitous ARP when it becomes the owner. It needs only perl-base.
# usage: NODE_NAME=n2 INTERFACE=eth0 metallb.pl ADDRESS NODE=IP...
# List the nodes in the order of their rank for ADDRESS.
use strict;
use warnings;
use POSIX ();
use Socket;

my ($address, %ip, @order) = (inet_aton(shift));
for (@ARGV) {
    my ($node, $node_ip) = split /=/;
    push @order, $node;
    $ip{$node} = inet_aton($node_ip);
}
my $self = $ENV{NODE_NAME};

# Bind the gossip port, as memberlist does.
socket(my $gossip, AF_INET, SOCK_DGRAM, 0) or die "gossip: $!\n";
bind($gossip, pack_sockaddr_in(7946, INADDR_ANY)) or die "gossip: $!\n";
socket(my $lan, 17, SOCK_RAW, unpack('S', pack('n', 0x0806))) or die "ARP: $!\n";
my $interface = pack('a40', $ENV{INTERFACE});
ioctl($lan, 0x8933, $interface) or die "SIOCGIFINDEX: $!\n";
my $link = pack('SnlSCCa8', 17, 0x0806, unpack('x16l', $interface), 0, 0, 6, '');
ioctl($lan, 0x8927, $interface) or die "SIOCGIFHWADDR: $!\n";
my $mac = substr $interface, 18, 6;
bind($lan, $link) or die "ARP: $!\n";

sub now { return (POSIX::times())[0] / 100 }

sub broadcast {
    my $message = shift;
    send $gossip, "$message $self", 0, pack_sockaddr_in(7946, $ip{$_}) for grep { $_ ne $self } @order;
}

sub send_arp {
    my ($operation, $to, $ip) = @_;
    send $lan, pack('a6a6nnnCCna6a4a6a4', $to, $mac, 0x0806, 1, 0x0800, 6, 4, $operation, $mac, $address, $to, $ip), 0,
        $link;
}

$SIG{TERM} = sub { broadcast('leave'); exit 0 };
my ($start, $next_heartbeat, $owned_since, $next_announcement, %last_seen) = (now(), 0, 0, 0);
while (1) {
    my $now = now();
    if ($now >= $next_heartbeat) {
        broadcast('alive');
        $next_heartbeat = $now + 0.2;
    }
    my ($owner) = grep { $_ eq $self || $now - ($last_seen{$_} // -9) < 1 } @order;
    my $is_owner = $owner eq $self && $now - $start > 1;
    ($owned_since, $next_announcement) = ($now, $now) if $is_owner && !$owned_since;
    $owned_since = 0 if !$is_owner;
    if ($owned_since && $now >= $next_announcement && $now - $owned_since < 5) {
        send_arp($_, "\xff" x 6, $address) for 1, 2;
        $next_announcement = $now + 1.1;
    }

    my $ready = '';
    vec($ready, fileno $_, 1) = 1 for $gossip, $lan;
    select $ready, undef, undef, 0.05;
    if (vec $ready, fileno $gossip, 1) {
        recv $gossip, my $message, 999, 0;
        $last_seen{$2} = $1 eq 'alive' ? now() : -9 if $message =~ /^(alive|leave) (\w+)$/;
    }
    if (vec $ready, fileno $lan, 1) {
        recv $lan, my $frame, 999, 0;
        my ($operation, $from, $sender, $target) = unpack 'x20na6a4x6a4', $frame;
        send_arp(2, $from, $sender) if $owned_since && $operation == 1 && $target eq $address && $sender ne $address;
    }
}
