// An NFS client that needs no kernel support: client write|verify URL BLOCK_BYTES FIRST COUNT,
// client scatter|gather URL FILE_BYTES FIRST COUNT for numbered files, client truncate URL BYTES, or client size|owner|length URL.
// A block's content follows from its file's name and its offset. Each written file gets an fsync. Transfers print their seconds.
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/time.h>
#include <time.h>

#include <nfsc/libnfs.h>

static struct nfs_context *nfs;

// libnfs 4 encodes NFSv4 requests into 4 KiB, too little for a write. Linking with --wrap enlarges that buffer.
static size_t write_bytes;
void *rpc_allocate_pdu2(void *, int, int, int, void *, void *, void *, int, size_t);
void *__wrap_rpc_allocate_pdu(void *rpc, int program, int version, int procedure, void *done, void *data, void *decode, int size) {
  return rpc_allocate_pdu2(rpc, program, version, procedure, done, data, decode, size, write_bytes);
}

static void require(int condition, const char *what) {
  if (!condition) {
    const char *error = nfs_get_error(nfs);
    fprintf(stderr, "%s: %s\n", what, error ? error : "failed");
    exit(1);
  }
}

static double seconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec + now.tv_nsec / 1e9;
}

static void fill(uint64_t *block, long bytes, const char *name, uint64_t seed) {
  for (; *name; name++) seed = seed * 31 + *name;
  for (long i = 0; i < bytes / 8; i++) block[i] = (seed + i) * 0x9e3779b97f4a7c15;
}

// Returns the seconds that the blocks took, without the open and the close.
static double transfer(const char *name, int writing, long bytes, long first, long count) {
  struct nfsfh *file;
  uint64_t *expected = malloc(bytes), *found = malloc(bytes);
  write_bytes = writing ? bytes : 0;
  int error = nfs_open(nfs, name, writing ? O_WRONLY : O_RDONLY, &file);
  if (error == -ENOENT && writing) error = nfs_open2(nfs, name, O_WRONLY | O_CREAT, 0644, &file);
  require(error == 0, "open");
  double start = seconds();
  for (long offset = first * bytes; offset < (first + count) * bytes; offset += bytes) {
    fill(expected, bytes, name, offset);
    if (writing) {
      require(nfs_pwrite(nfs, file, offset, bytes, expected) == bytes, "write");
    } else {
      require(nfs_pread(nfs, file, offset, bytes, found) == bytes, "read");
      require(memcmp(expected, found, bytes) == 0, "comparison");
    }
  }
  require(!writing || nfs_fsync(nfs, file) == 0, "fsync");
  double elapsed = seconds() - start;
  require(nfs_close(nfs, file) == 0, "close");
  free(expected);
  free(found);
  return elapsed;
}

static double transfer_files(const char *prefix, int writing, long bytes, long first, long count) {
  double start = seconds();
  for (long number = first; number < first + count; number++) {
    char name[256];
    snprintf(name, sizeof name, "%s%ld", prefix, number);
    transfer(name, writing, bytes, 0, 1);
  }
  return seconds() - start;
}

int main(int count, char **arguments) {
  nfs = nfs_init_context();
  require(count == 3 || count == 4 || count == 6, "usage");
  struct nfs_url *url = nfs_parse_url_full(nfs, arguments[2]);
  require(url != NULL, "URL");
  // The default name has the process id, which repeats across PID namespaces.
  char name[64];
  snprintf(name, sizeof name, "libnfs %.9f", seconds());
  nfs4_set_client_name(nfs, name);
  require(nfs_mount(nfs, url->server, url->path) == 0, "mount");
  if (count == 6) {
    const char *verb = arguments[1];
    int files = !strcmp(verb, "scatter") || !strcmp(verb, "gather");
    int writing = !strcmp(verb, "scatter") || !strcmp(verb, "write");
    double elapsed = (files ? transfer_files : transfer)(url->file, writing, atol(arguments[3]), atol(arguments[4]), atol(arguments[5]));
    printf("%f\n", elapsed);
  } else if (count == 4) {
    // Like Linux, it sends no COMMIT for this. A close would.
    struct nfsfh *file;
    require(nfs_open(nfs, url->file, O_WRONLY, &file) == 0, "open");
    require(nfs_ftruncate(nfs, file, atol(arguments[3])) == 0, "truncate");
  } else if (!strcmp(arguments[1], "size")) {
    struct statvfs usage;
    require(nfs_statvfs(nfs, url->file, &usage) == 0, "statvfs");
    printf("%lu\n", usage.f_blocks * usage.f_frsize);
  } else {
    struct nfs_stat_64 status;
    require(nfs_stat64(nfs, url->file, &status) == 0, "stat");
    printf("%lu\n", !strcmp(arguments[1], "owner") ? status.nfs_uid : status.nfs_size);
  }
  return 0;
}
