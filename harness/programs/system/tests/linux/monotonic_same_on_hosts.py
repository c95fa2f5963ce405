# Monotonic clocks of two hosts have nothing in common, so a deadline on one must not be sent to another.
# nodes: 2
# linux: the two clocks agree within 20 ms: False
import socket
import time

udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(('', 7000))
if socket.gethostname() == 'n1':
    time.sleep(1)
    udp.sendto(b'%f' % time.monotonic(), ('n2', 7000))
else:
    theirs = float(udp.recv(99))
    print('= the two clocks agree within 20 ms:', abs(time.monotonic() - theirs) < 0.02)
