/** Disk operations queued behind a sync, and helpers that let reads see their effects. */

/** A change to a file. */
export type DiskOperation =
  | {
      readonly kind: 'write'
      readonly path: string
      readonly offset: number
      readonly bytes: Uint8Array
      /** Whether the write starts at the end of the file. */
      readonly append: boolean
    }
  | { readonly kind: 'truncate'; readonly path: string; readonly length: number }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string }
  | { readonly kind: 'remove'; readonly path: string }

/** Copies the bytes of a write. It avoids `slice`, which on a `Buffer` returns a view of the same memory. */
export function withOwnBytes(operation: DiskOperation): DiskOperation {
  return operation.kind === 'write' ? { ...operation, bytes: new Uint8Array(operation.bytes) } : operation
}

/** Returns a file's contents after the queued operations. `read` returns the contents before them. */
export function readThrough(
  path: string,
  waiting: readonly DiskOperation[],
  read: (path: string) => Uint8Array | undefined,
): Uint8Array | undefined {
  const changes: DiskOperation[] = []
  // Walk backwards, following renames. Undefined means that the file did not exist at that point.
  let name: string | undefined = path
  for (let index = waiting.length - 1; index >= 0 && name !== undefined; index--) {
    const operation = waiting[index]!
    if (operation.kind === 'rename' && operation.to === name) name = operation.path
    else if (operation.path !== name) continue
    else if (operation.kind === 'rename' || operation.kind === 'remove') name = undefined
    else changes.push(operation)
  }
  let bytes = name === undefined ? undefined : read(name)
  for (const change of changes.reverse()) {
    if (change.kind === 'write') bytes = written(bytes, change.offset, change.bytes)
    else if (change.kind === 'truncate') bytes = bytes?.slice(0, change.length)
  }
  return bytes
}

/** Returns the paths that exist after the queued operations. */
export function pathsAfter(present: ReadonlySet<string>, waiting: readonly DiskOperation[]): ReadonlySet<string> {
  const paths = new Set(present)
  for (const operation of waiting) {
    if (operation.kind === 'write') paths.add(operation.path)
    if (operation.kind === 'rename') paths.add(operation.to)
    if (operation.kind === 'rename' || operation.kind === 'remove') paths.delete(operation.path)
  }
  return paths
}

function written(before: Uint8Array | undefined, offset: number, bytes: Uint8Array): Uint8Array {
  const after = new Uint8Array(Math.max(before?.length ?? 0, offset + bytes.length))
  if (before !== undefined) after.set(before)
  after.set(bytes, offset)
  return after
}
