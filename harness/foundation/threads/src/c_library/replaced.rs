// The replaced functions with their rules. `c_library.rs` and `weak.rs` each include this with their own macro.

replace! {
    getrandom(buffer: *mut u8, len: usize, flags: c_uint) -> isize = rules::random(buffer, len);
    syscall(number: c_long, a: usize, b: usize, c: usize, d: usize, e: usize, f: usize) -> c_long = rules::system_call(number, [a, b, c, d]);
    read(file: c_int, buffer: *mut u8, len: usize) -> isize = devices::read(file, buffer, len);
    __read_chk(file: c_int, buffer: *mut u8, len: usize, size: usize) -> isize = devices::read(file, buffer, len.min(size));
    pread(file: c_int, buffer: *mut u8, len: usize, offset: libc::off_t) -> isize = devices::read(file, buffer, len);
    pread64(file: c_int, buffer: *mut u8, len: usize, offset: i64) -> isize = devices::read(file, buffer, len);
    readv(file: c_int, parts: *const iovec, count: c_int) -> isize = devices::read_parts(file, parts, count);

    clock_gettime(clock: c_int, result: *mut timespec) -> c_int = rules::clock(clock, result);
    time(result: *mut time_t) -> time_t = rules::seconds(result);
    nanosleep(span: Opaque, rest: Opaque) -> c_int = rules::sleep();
    clock_nanosleep(clock: c_int, flags: c_int, span: Opaque, rest: Opaque) -> c_int = rules::sleep();
    usleep(micros: c_uint) -> c_int = rules::sleep();

    connect(socket: c_int, to: *const sockaddr, len: c_uint) -> c_int = rules::socket("connects to", to, len);
    bind(socket: c_int, on: *const sockaddr, len: c_uint) -> c_int = rules::socket("listens on", on, len);
    send(socket: c_int, data: Opaque, len: usize, flags: c_int) -> isize = rules::write(socket);
    sendto(socket: c_int, data: Opaque, len: usize, flags: c_int, to: Opaque, to_len: c_uint) -> isize = rules::write(socket);
    sendmsg(socket: c_int, message: Opaque, flags: c_int) -> isize = rules::write(socket);
    getaddrinfo(name: Text, service: Text, hints: Opaque, result: Opaque) -> c_int = rules::look_up(name);

    open(path: Text, flags: c_int, mode: c_uint) -> c_int = rules::open(path, flags);
    open64(path: Text, flags: c_int, mode: c_uint) -> c_int = rules::open(path, flags);
    openat(folder: c_int, path: Text, flags: c_int, mode: c_uint) -> c_int = rules::open(path, flags);
    openat64(folder: c_int, path: Text, flags: c_int, mode: c_uint) -> c_int = rules::open(path, flags);
    fopen(path: Text, mode: Text) -> usize = rules::open_stream(path, mode);
    fopen64(path: Text, mode: Text) -> usize = rules::open_stream(path, mode);
    write(file: c_int, data: Opaque, len: usize) -> isize = rules::write(file);
    writev(file: c_int, parts: Opaque, count: c_int) -> isize = rules::write(file);
    pwrite(file: c_int, data: Opaque, len: usize, offset: i64) -> isize = rules::write(file);
    pwrite64(file: c_int, data: Opaque, len: usize, offset: i64) -> isize = rules::write(file);
    ftruncate(file: c_int, len: i64) -> c_int = rules::write(file);
    ftruncate64(file: c_int, len: i64) -> c_int = rules::write(file);
    mkdir(path: Text, mode: c_uint) -> c_int = rules::change("creates the real folder", path);
    rmdir(path: Text) -> c_int = rules::change("removes the real folder", path);
    rename(from: Text, to: Text) -> c_int = rules::change("renames the real file", from);
    unlink(path: Text) -> c_int = rules::change("removes the real file", path);
    unlinkat(folder: c_int, path: Text, flags: c_int) -> c_int = rules::change("removes the real file", path);
    symlink(target: Text, path: Text) -> c_int = rules::change("creates the real link", path);
    linkat(from: c_int, target: Text, folder: c_int, path: Text, flags: c_int) -> c_int = rules::change("creates the real link", path);
    chmod(path: Text, mode: c_uint) -> c_int = rules::change("changes the real file", path);

    fork() -> c_int = rules::fork();
    posix_spawn(id: Opaque, path: Text, actions: Opaque, options: Opaque, arguments: Opaque, variables: Opaque) -> c_int = rules::spawn(path);
    posix_spawnp(id: Opaque, path: Text, actions: Opaque, options: Opaque, arguments: Opaque, variables: Opaque) -> c_int = rules::spawn(path);
}

// madsim defines these two beside its own `getrandom` and `clock_gettime`. Because they are missing here, the linker takes its files.
#[cfg(not(madsim))]
replace! {
    getentropy(buffer: *mut u8, len: usize) -> c_int = rules::random(buffer, len).map(|_| 0);
    gettimeofday(result: *mut libc::timeval, zone: Opaque) -> c_int = rules::time_of_day(result);
}
