/** Copies PostgreSQL's write-ahead log from the files of one server to those of another. */
import fs from 'node:fs'
import { join } from 'node:path'
import { giveToServer } from '../engine/directories.ts'
import type { Server } from '../engine/driver.ts'
import type { Tree } from '../engine/files.ts'

/** New bytes of one file in pg_wal. */
export interface WalChunk {
  readonly file: string
  readonly offset: number
  readonly bytes: Uint8Array
}

/** The last page that has been read. The server goes on filling it, so it is read again. */
export type WalCursor = WalChunk

/** As initdb is told, and as PostgreSQL is built by default. */
const SEGMENT_BYTES = 2 ** 20
const PAGE_BYTES = 8192
/** Where XLogPageHeaderData has xlp_pageaddr. */
const PAGE_ADDRESS_OFFSET = 8
/** The timeline, the upper half of the address, and the number of the segment within that. */
const SEGMENT_NAME = /^[\dA-F]{8}([\dA-F]{8})([\dA-F]{8})$/
/** Tells a standby where a new timeline branches off. */
const HISTORY_NAME = /^[\dA-F]{8}\.history$/

function walDirectory({ supervisor }: Server): string {
  return join(supervisor!.directory, 'data', 'pg_wal')
}

/** A segment is created empty or by renaming an old one, so only pages with the right address have been written. */
function writtenPages(file: string, from: number, pageAt: (offset: number) => Uint8Array): Uint8Array[] {
  const [, upper, number] = SEGMENT_NAME.exec(file)!
  const start = (BigInt(`0x${upper}`) << 32n) + BigInt(`0x${number}`) * BigInt(SEGMENT_BYTES)
  const pages: Uint8Array[] = []
  for (let offset = from; offset < SEGMENT_BYTES; offset += PAGE_BYTES) {
    const page = pageAt(offset)
    const address = new DataView(page.buffer, page.byteOffset).getBigUint64(PAGE_ADDRESS_OFFSET, true)
    if (address !== start + BigInt(offset)) break
    pages.push(page)
  }
  return pages
}

function cursorAfter(file: string, from: number, pages: readonly Uint8Array[]): WalCursor {
  return { file, offset: from + (pages.length - 1) * PAGE_BYTES, bytes: pages.at(-1)! }
}

/** The end of the log in a copy of a data directory. */
export function endOfLog(files: Tree): WalCursor {
  const log = files.get('pg_wal') as Tree
  for (const file of [...log.keys()]
    .filter((name) => SEGMENT_NAME.test(name))
    .sort()
    .reverse()) {
    const segment = log.get(file) as Uint8Array
    const pages = writtenPages(file, 0, (offset) => segment.subarray(offset, offset + PAGE_BYTES))
    if (pages.length > 0) return cursorAfter(file, 0, pages)
  }
  throw new Error('its write-ahead log has an unknown format')
}

/** What the server has written since `from`. */
export function readLog(server: Server, from: WalCursor): { chunks: readonly WalChunk[]; cursor: WalCursor } {
  const directory = walDirectory(server)
  const chunks: WalChunk[] = []
  let cursor = from
  for (const file of fs
    .readdirSync(directory)
    .filter((name) => name >= from.file)
    .sort()) {
    if (HISTORY_NAME.test(file)) chunks.push({ file, offset: 0, bytes: fs.readFileSync(join(directory, file)) })
    if (!SEGMENT_NAME.test(file)) continue
    const offset = file === from.file ? from.offset : 0
    const pages = withFile(join(directory, file), fs.constants.O_RDONLY, (fd) =>
      writtenPages(file, offset, (position) => {
        const page = Buffer.alloc(PAGE_BYTES)
        fs.readSync(fd, page, 0, PAGE_BYTES, position)
        return page
      }),
    )
    const isOld = file === from.file && pages.length === 1 && Buffer.compare(pages[0]!, from.bytes) === 0
    if (pages.length === 0 || isOld) continue
    chunks.push({ file, offset, bytes: Buffer.concat(pages) })
    cursor = cursorAfter(file, offset, pages)
  }
  return { chunks, cursor }
}

export function writeLog(server: Server, chunks: readonly WalChunk[]): void {
  for (const { file, offset, bytes } of chunks) {
    const path = join(walDirectory(server), file)
    withFile(path, fs.constants.O_WRONLY | fs.constants.O_CREAT, (fd) => {
      if (SEGMENT_NAME.test(file)) fs.ftruncateSync(fd, SEGMENT_BYTES)
      fs.writeSync(fd, bytes, 0, bytes.length, offset)
    })
    giveToServer(path)
  }
}

/** The directory belongs to the server, so a link in it is not followed. */
function withFile<Result>(path: string, flags: number, use: (fd: number) => Result): Result {
  const fd = fs.openSync(path, flags | fs.constants.O_NOFOLLOW, 0o600)
  try {
    return use(fd)
  } finally {
    fs.closeSync(fd)
  }
}
