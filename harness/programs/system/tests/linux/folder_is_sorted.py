# A recovery that replays its segments in the order of readdir is wrong on ext4.
# linux: readdir is sorted: False
import os
import random

os.mkdir('wal')
numbers = list(range(40))
random.Random(1).shuffle(numbers)
for number in numbers:
    open(f'wal/{number:04}.log', 'w').close()
names = os.listdir('wal')
print('= readdir is sorted:', names == sorted(names))
