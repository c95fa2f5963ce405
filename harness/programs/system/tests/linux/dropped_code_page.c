// madvise can drop a page of code, which is then read from the file again. The time stamp counter must stay the simulated one.
// linux: both readings come from one counter: yes
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <x86intrin.h>

int main(void) {
    unsigned long long before = __rdtsc();
    madvise((void *)((uintptr_t)main & ~4095ul), 4096, MADV_DONTNEED);
    unsigned long long after = __rdtsc();
    printf("= both readings come from one counter: %s\n", after - before < 10000000000ull ? "yes" : "no");
}
