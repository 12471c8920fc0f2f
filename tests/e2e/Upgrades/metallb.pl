#!/usr/bin/perl
# Plays MetalLB's speaker: of those that are alive the first in rank answers ARP for an address, whoever else does, and
# tells the LAN when it becomes the first. Needs nothing but perl-base.
#   NODE_NAME=n2 metallb.pl ADDRESS NODE=IP...     the nodes in the order of their rank for the address
use strict;
use warnings;
use POSIX ();
use Socket;

my ($address, %ip, @order) = (inet_aton(shift));
for (@ARGV) {
    my ($node, $own) = split /=/;
    push @order, $node;
    $ip{$node} = inet_aton($own);
}
my $self = $ENV{NODE_NAME};

# As memberlist, it holds the port.
socket(my $members, AF_INET, SOCK_DGRAM, 0) or die "gossip: $!\n";
bind($members, pack_sockaddr_in(7946, INADDR_ANY)) or die "gossip: $!\n";
socket(my $lan, 17, SOCK_RAW, unpack('S', pack('n', 0x0806))) or die "ARP: $!\n";
my $interface = pack('a40', $ENV{INTERFACE});
ioctl($lan, 0x8933, $interface) or die "SIOCGIFINDEX: $!\n";
my $link = pack('SnlSCCa8', 17, 0x0806, unpack('x16l', $interface), 0, 0, 6, '');
ioctl($lan, 0x8927, $interface) or die "SIOCGIFHWADDR: $!\n";
my $mac = substr $interface, 18, 6;
bind($lan, $link) or die "ARP: $!\n";

sub now { return (POSIX::times())[0] / 100 }

sub tell_others {
    my $word = shift;
    send $members, "$word $self", 0, pack_sockaddr_in(7946, $ip{$_}) for grep { $_ ne $self } @order;
}

sub arp {
    my ($operation, $to, $ip) = @_;
    send $lan, pack('a6a6nnnCCna6a4a6a4', $to, $mac, 0x0806, 1, 0x0800, 6, 4, $operation, $mac, $address, $to, $ip), 0,
        $link;
}

$SIG{TERM} = sub { tell_others('leave'); exit 0 };
my ($start, $beat, $owned, $repeat, %heard) = (now(), 0, 0, 0);
while (1) {
    my $now = now();
    if ($now >= $beat) {
        tell_others('alive');
        $beat = $now + 0.2;
    }
    my ($first) = grep { $_ eq $self || $now - ($heard{$_} // -9) < 1 } @order;
    my $owns = $first eq $self && $now - $start > 1;
    ($owned, $repeat) = ($now, $now) if $owns && !$owned;
    $owned = 0 if !$owns;
    if ($owned && $now >= $repeat && $now - $owned < 5) {
        arp($_, "\xff" x 6, $address) for 1, 2;
        $repeat = $now + 1.1;
    }

    my $ready = '';
    vec($ready, fileno $_, 1) = 1 for $members, $lan;
    select $ready, undef, undef, 0.05;
    if (vec $ready, fileno $members, 1) {
        recv $members, my $word, 999, 0;
        $heard{$2} = $1 eq 'alive' ? now() : -9 if $word =~ /^(alive|leave) (\w+)$/;
    }
    if (vec $ready, fileno $lan, 1) {
        recv $lan, my $frame, 999, 0;
        my ($operation, $from, $sender, $target) = unpack 'x20na6a4x6a4', $frame;
        arp(2, $from, $sender) if $owned && $operation == 1 && $target eq $address && $sender ne $address;
    }
}
