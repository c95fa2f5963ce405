// Mappings of files and of memory.
#include "probe.h"
#include <sys/shm.h>

#define READ_WRITE (PROT_READ | PROT_WRITE)

static char *map(int fd, size_t len, int protection, int flags) {
    return (char *)MUST(mmap(NULL, len, protection, flags, fd, 0));
}

CASE(shared) {
    int fd = file_with("file", "0123456789");
    char *first = map(fd, PAGE, READ_WRITE, MAP_SHARED),
            *second = map(open("file", O_RDONLY), PAGE, PROT_READ, MAP_SHARED);
    TEXT(first);
    memcpy(first, "map", 3);
    TEXT(second);
    DATA(content_of("file"));
    MUST(pwrite(fd, "write", 5, 8));
    TEXT(first);
    SHOW(msync(first, PAGE, MS_SYNC));
    SHOW(msync(first, PAGE, MS_ASYNC));
    SHOW(msync(first + 1, PAGE, MS_SYNC));
    SHOW(msync(first, PAGE, MS_SYNC | MS_ASYNC));
    SHOW(ftruncate(fd, 5));
    TEXT(first);
    close(fd);
    IN_CHILD(first[3] = 'C');
    SHOW(munmap(first, PAGE));
    SHOW(msync(first, PAGE, MS_SYNC));
    DATA(content_of("file"));
    unlink("file");
    TEXT(second);
}

CASE(private) {
    int fd = file_with("file", "0123456789");
    char *bytes = map(open("file", O_RDONLY), PAGE, READ_WRITE, MAP_PRIVATE);
    bytes[0] = 'P';
    MUST(pwrite(fd, "W", 1, 1));
    IN_CHILD(bytes[2] = 'C');
    TEXT(bytes);
    DATA(content_of("file"));
}

CASE(beyond_the_end) {
    int fd = file_with("file", "x");
    volatile char *bytes = map(fd, 3 * PAGE, READ_WRITE, MAP_SHARED);
    SHOW(bytes[PAGE - 1]);
    IN_CHILD(SHOW(bytes[PAGE]));
    SHOW(pwrite(fd, "y", 1, PAGE));
    SHOW(bytes[PAGE]);
    SHOW(ftruncate(fd, 3 * PAGE));
    bytes[2 * PAGE] = 'z';
    SHOW(fsync(fd));
    DATA(pread(fd, buffer, 2, 2 * PAGE));
    TEXT((char *)MUST(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, fd, 2 * PAGE)));
    SHOW(pwrite(fd, (char *)bytes + 2 * PAGE, 1, 1));
    TEXT((char *)bytes);
}

CASE(changed_later) {
    int fd = file_with("file", "abc");
    MUST(ftruncate(fd, 2 * PAGE));
    char *bytes = map(fd, PAGE, PROT_READ, MAP_SHARED);
    IN_CHILD(bytes[0] = 'X');
    SHOW(mprotect(bytes, PAGE, READ_WRITE));
    bytes[0] = 'A';
    DATA(pread(fd, buffer, 3, 0));
    bytes = (char *)TRY(mremap(bytes, PAGE, 2 * PAGE, MREMAP_MAYMOVE));
    bytes[PAGE] = 'B';
    DATA(pread(fd, buffer, 3, PAGE));
    SHOW(mmap(bytes, PAGE, PROT_READ, MAP_SHARED | MAP_FIXED, fd, PAGE) == bytes);
    TEXT(bytes);
    SHOW(mprotect(map(open("file", O_RDONLY), PAGE, PROT_READ, MAP_SHARED), PAGE, READ_WRITE));
}

CASE(errors) {
    int fd = file_with("file", "x"), ends[2];
    MUST(pipe(ends));
    TRY(mmap(NULL, PAGE, READ_WRITE, MAP_SHARED, open("file", O_RDONLY), 0));
    TRY(mmap(NULL, PAGE, PROT_READ, MAP_PRIVATE, open("file", O_WRONLY), 0));
    TRY(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, CLOSED_FD, 0));
    TRY(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, open(".", O_RDONLY), 0));
    TRY(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, ends[0], 0));
    TRY(mmap(NULL, 0, PROT_READ, MAP_SHARED, fd, 0));
    TRY(syscall(SYS_mmap, NULL, PAGE, PROT_READ, MAP_SHARED, fd, 1L));
    TRY(mmap(NULL, PAGE, PROT_READ, 0, fd, 0));
    SHOW(dup(0));
}

CASE(anonymous) {
    char *shared = map(-1, PAGE, READ_WRITE, MAP_SHARED | MAP_ANONYMOUS);
    char *private = map(-1, PAGE, READ_WRITE, MAP_PRIVATE | MAP_ANONYMOUS);
    char *zero = map(open("/dev/zero", O_RDWR), PAGE, READ_WRITE, MAP_SHARED);
    IN_CHILD(*shared = *private = *zero = 7);
    SHOW(*shared);
    SHOW(*private);
    SHOW(*zero);
    *private = 1;
    SHOW(madvise(private, PAGE, MADV_DONTNEED));
    SHOW(*private);
    SHOW(msync(shared, PAGE, MS_SYNC));
}

CASE(memfd) {
    int fd = SHOW(memfd_create("name", MFD_CLOEXEC));
    SHOW(memfd_create("name", 1 << 10));
    SHOW(fcntl(fd, F_GETFD));
    SHOW(fcntl(fd, F_GETFL));
    SHOW(write(fd, "hello", 5));
    char *bytes = map(fd, PAGE, READ_WRITE, MAP_SHARED);
    IN_CHILD(bytes[0] = 'H'; SHOW(ftruncate(fd, 7)));
    DATA(pread(fd, buffer, 9, 0));
    SHOW(fsync(fd));
}

CASE(posix_shared_memory) {
    char name[64];
    sprintf(name, "/stormglass-probe-%d-%ld", getpid(), nanoseconds(CLOCK_REALTIME));
    int fd = SHOW(shm_open(name, O_RDWR | O_CREAT | O_EXCL, 0600));
    SHOW(ftruncate(fd, PAGE));
    IN_CHILD(strcpy(map(shm_open(name, O_RDWR, 0), PAGE, READ_WRITE, MAP_SHARED), "from the child"));
    SHOW(shm_unlink(name));
    TEXT(map(fd, PAGE, PROT_READ, MAP_SHARED));
}

CASE(segments) {
    struct shmid_ds status;
    SHOW(shmget(IPC_PRIVATE, 0, 0600));
    int id = MUST(shmget(IPC_PRIVATE, 5000, 0600));
    char *first = (char *)MUST(shmat(id, NULL, 0)), *second = (char *)MUST(shmat(id, NULL, SHM_RDONLY));
    // From here on, the segment ends with this process.
    SHOW(shmctl(id, IPC_RMID, NULL));
    IN_CHILD(strcpy(first + 4090, "from the child"); MUST(shmctl(id, IPC_STAT, &status)); SHOW(status.shm_nattch));
    TEXT(second + 4090);
    IN_CHILD(*second = 1);
    SHOW(shmdt(first + 1));
    SHOW(shmdt(first));
    SHOW(shmdt(first));
    SHOW(shmctl(id, IPC_STAT, &status));
    say("%zu bytes, mode %o, %lu mappings", status.shm_segsz, status.shm_perm.mode, status.shm_nattch);
    SHOW(status.shm_cpid == getpid() && status.shm_perm.uid == getuid() && status.shm_perm.cgid == getgid());
    SHOW(shmdt(second));
    SHOW(shmctl(id, IPC_STAT, &status));
    TRY(shmat(id, NULL, 0));
}

CASE(keys_of_segments) {
    key_t key = MUST(ftok(".", 'p'));
    SHOW(shmget(key, PAGE, 0));
    int id = MUST(shmget(key, PAGE, IPC_CREAT | 0600));
    SHOW(shmget(key, 0, 0) == id);
    SHOW(shmget(key, PAGE + 1, 0));
    SHOW(shmget(key, PAGE, IPC_CREAT | IPC_EXCL | 0600));
    SHOW(shmctl(id, IPC_RMID, NULL));
    SHOW(shmget(key, PAGE, 0));
}

CASE(too_much_code) {
    SHOW((long)mmap(NULL, (size_t)-1, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
}
