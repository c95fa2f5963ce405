// Random sequences of calls on a few files and folders.
#include "sequence.h"
#include <sys/file.h>

// No path contains `..`, and no link leaves the working directory.
static char *any_path(void) {
    return ONE_OF("a", "a", "b", "b", "c", "d", "d", "d/a", "d/a", "d/d", "d/d/a", "a/a", "c/b", "a/", "d/", "d/.",
            "./b");
}

// An open descriptor if one is found soon.
static int any_fd(void) {
    int fd = 3;
    for (int i = 0; i < 4 && fcntl(fd = 3 + below(6), F_GETFD) < 0; i++) {}
    return fd;
}

static int is_folder(int fd) {
    struct stat status;
    return fstat(fd, &status) == 0 && S_ISDIR(status.st_mode);
}

static long any_size(void) { return below(4) ? below(40) : ONE_OF(0, 511, 512, 4095, 4096, 4097, 9000); }

static void describe(long result, struct stat *status) {
    if (result < 0) return;
    if (S_ISDIR(status->st_mode)) say("  a folder");
    else say("  mode %o, %ld links, %ld bytes", status->st_mode, status->st_nlink, status->st_size);
}

static void open_one(void) {
    char *path = any_path();
    int flags = ONE_OF(O_RDWR, O_RDWR, O_RDWR, O_RDONLY, O_WRONLY);
    flags |= ONE_OF(0, O_CREAT, O_CREAT, O_CREAT | O_EXCL, O_CREAT | O_TRUNC, O_DIRECTORY);
    flags |= ONE_OF(0, 0, 0, O_APPEND, O_NOFOLLOW);
    int fd = STEP(open(path, flags, 0644), "open(%s, %#o)", path, flags);
    if (fd < 9) return;
    int slot = 3 + below(6);
    STEP(dup2(fd, slot), "dup2(%d, %d)", fd, slot);
    close(fd);
}

static void change_names(void) {
    char *path = any_path(), *other = any_path(), *target = ONE_OF("a", "b", "d", "d/a");
    int flags = ONE_OF(0, 0, 0, RENAME_NOREPLACE, RENAME_EXCHANGE);
    struct stat status;
    // With a slash at the end, kernels differ in the order of their errors if one path leads through the other.
    int can_rename = (path[strlen(path) - 1] != '/' && other[strlen(other) - 1] != '/')
            || !(strchr(path, '/') && strchr(other, '/'));
    switch (below(11)) {
    case 0: case 1: STEP(mkdir(path, 0755), "mkdir(%s)", path); break;
    case 2: STEP(rmdir(path), "rmdir(%s)", path); break;
    case 3: STEP(unlink(path), "unlink(%s)", path); break;
    case 4: case 5:
        if (can_rename)
            STEP(renameat2(AT_FDCWD, path, AT_FDCWD, other, flags), "rename(%s, %s, %d)", path, other, flags);
        break;
    case 6: STEP(link(path, other), "link(%s, %s)", path, other); break;
    case 7: STEP(symlink(target, path), "symlink(%s, %s)", target, path); break;
    case 8: show_bytes(STEP(readlink(path, buffer, 99), "readlink(%s)", path)); break;
    case 9: describe(STEP(stat(path, &status), "stat(%s)", path), &status); break;
    case 10: describe(STEP(lstat(path, &status), "lstat(%s)", path), &status); break;
    }
}

static void write_through_a_mapping(int fd, long offset) {
    char *bytes = mmap(NULL, offset + 1, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (STEP(bytes == MAP_FAILED ? -1 : 0, "mmap(%d, %ld)", fd, offset) < 0) return;
    if (offset < size_of(fd)) say("  replaces %d", bytes[offset]), bytes[offset] = '#';
    munmap(bytes, offset + 1);
}

static void use_a_descriptor(void) {
    int fd = any_fd(), whence = below(3);
    int mode = ONE_OF(0, FALLOC_FL_KEEP_SIZE, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE);
    int lock = ONE_OF(LOCK_SH, LOCK_EX, LOCK_UN) | LOCK_NB, type = ONE_OF(F_RDLCK, F_WRLCK, F_UNLCK);
    long len = any_size(), offset = any_size();
    struct stat status;
    // Offsets in folders differ between file systems.
    switch (is_folder(fd) ? 0 : below(16)) {
    case 0: STEP(close(fd), "close(%d)", fd); break;
    case 1: case 2: case 3: STEP(write(fd, letters(len), len), "write(%d, %ld)", fd, len); break;
    case 4: STEP(pwrite(fd, letters(len), len, offset), "pwrite(%d, %ld, %ld)", fd, len, offset); break;
    case 5: case 6: show_bytes(STEP(read(fd, buffer, len), "read(%d, %ld)", fd, len)); break;
    case 7: show_bytes(STEP(pread(fd, buffer, 20000, offset), "pread(%d, %ld)", fd, offset)); break;
    case 8: STEP(lseek(fd, offset - 20, whence), "lseek(%d, %ld, %d)", fd, offset - 20, whence); break;
    case 9: STEP(ftruncate(fd, len), "ftruncate(%d, %ld)", fd, len); break;
    case 10: STEP(fallocate(fd, mode, offset, len), "fallocate(%d, %d, %ld, %ld)", fd, mode, offset, len); break;
    case 11: describe(STEP(fstat(fd, &status), "fstat(%d)", fd), &status); break;
    case 12: STEP(dup2(fd, 3 + len % 6), "dup2(%d, %ld)", fd, 3 + len % 6); break;
    case 13: STEP(flock(fd, lock), "flock(%d, %d)", fd, lock); break;
    case 14:
        STEP(fcntl(fd, F_OFD_SETLK, &(struct flock){type, SEEK_SET, offset, len}), "lock(%d, %d, %ld, %ld)", fd,
                type, offset, len);
        break;
    case 15: write_through_a_mapping(fd, offset); break;
    }
}

static void show_tree(const char *folder) {
    struct dirent **names;
    for (int i = 0, count = MUST(scandir(folder, &names, NULL, alphasort)); i < count; i++) {
        char path[PATH_MAX];
        if (names[i]->d_name[0] == '.') continue;
        snprintf(path, sizeof path, "%s/%s", folder, names[i]->d_name);
        say("%s has type %d", path, names[i]->d_type);
        if (names[i]->d_type == DT_DIR) show_tree(path);
        if (names[i]->d_type == DT_REG) show_bytes(content_of(path));
    }
}

HELPER(sequence) {
    seed_from_arguments();
    for (int i = 0; i < 250; i++)
        ONE_OF(open_one, change_names, change_names, use_a_descriptor, use_a_descriptor, use_a_descriptor)();
    show_tree(".");
}

// Prints all files, and syncs them.
HELPER(tree) {
    show_tree(".");
    sync();
}
