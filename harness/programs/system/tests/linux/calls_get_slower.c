// A recovery reads a cached log of 200,000 records, one call each.
// linux: 200,000 reads took under 3 s
#include <fcntl.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static char log_bytes[200000 * 16];

int main(void) {
    int file = open("log", O_CREAT | O_RDWR, 0644);
    write(file, log_bytes, sizeof log_bytes);
    struct timespec began, ended;
    clock_gettime(CLOCK_MONOTONIC, &began);
    for (int record = 0; record < 200000; record++) pread(file, log_bytes, 16, record * 16);
    clock_gettime(CLOCK_MONOTONIC, &ended);
    double seconds = ended.tv_sec - began.tv_sec + (ended.tv_nsec - began.tv_nsec) / 1e9;
    if (seconds < 3) puts("= 200,000 reads took under 3 s");
    else printf("= 200,000 reads took %.1f s\n", seconds);
}
