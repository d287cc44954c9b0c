import { type SqliteFiles, SHORT_READ } from './files.ts'
import { vfsLibrary } from './library.ts'

/** As in native/vfs.c. */
const COPY_PATH = '/copy'
const EMPTY: Buffer = Buffer.alloc(0)

/**
 * Returns a function that queries a copy of a database. SQLite recovers the copy as after a kill, so it has exactly the
 * committed data, whatever locks are held on the original. Each result row must be one JSON text.
 */
export function copyOf(path: string, read: (path: string) => Uint8Array | undefined): <Row>(sql: string) => Row[] {
  const files = new Map<string, Buffer>(
    ['', '-wal', '-journal'].map((suffix) => [COPY_PATH + suffix, Buffer.from(read(path + suffix) ?? EMPTY)]),
  )
  const opened: string[] = []
  const rows: string[] = []
  let failure: string | undefined
  const handle: SqliteFiles['handle'] = (call, id, value, _flags, bytes) => {
    const name = opened[id - 1] ?? String(bytes)
    const file = files.get(name) ?? EMPTY
    if (call === 'open') return opened.push(name || `temporary ${opened.length}`)
    if (call === 'exists' || call === 'size') return file.length
    if (call === 'attachIndex') return value
    if (call === 'read') return file.subarray(value).copy(bytes.fill(0)) < bytes.length ? SHORT_READ : 0
    if (call === 'write') {
      if (value + bytes.length > file.length) files.set(name, Buffer.concat([file], value + bytes.length))
      files.get(name)!.set(bytes, value)
    } else if (call === 'truncate') files.set(name, Buffer.concat([file], value))
    else if (call === 'remove') files.delete(name)
    else if (call === 'row') rows.push(bytes.toString())
    else if (call === 'error') failure = bytes.toString()
    return 0
  }
  return <Row>(sql: string) => {
    const { simulate, queryCopy } = vfsLibrary()
    simulate(handle, () => queryCopy(Buffer.from(`${sql}\0`)))
    if (failure !== undefined) throw new Error(`Cannot read the SQLite database ${path}: ${failure}`)
    return rows.splice(0).map((row) => JSON.parse(row) as Row)
  }
}
