import { watch, type FSWatcher } from 'node:fs'

/**
 * Reports changed folders, using one `fs.watch` per folder. These are only hints: operating systems drop events, limit
 * the number of watches, and may not support network drives.
 */
export class FolderHints {
  private readonly watches = new Map<string, { readonly watcher: FSWatcher; readonly inode: number }>()
  private readonly changed = new Set<string>()

  /** @returns false if the folder cannot be watched */
  watch(folder: string, absolutePath: string, inode: number): boolean {
    const present = this.watches.get(folder)
    if (present?.inode === inode) return true
    // The folder was replaced, and the old watch still follows the old inode.
    present?.watcher.close()
    this.watches.delete(folder)
    try {
      const watcher = watch(absolutePath, () => this.changed.add(folder))
      watcher.on('error', () => this.changed.add(folder))
      this.watches.set(folder, { watcher, inode })
      return true
    } catch {
      return false
    }
  }

  /** Returns the folders that have changed since the last call. */
  take(): readonly string[] {
    const folders = [...this.changed]
    this.changed.clear()
    return folders
  }

  forget(folder: string): void {
    this.watches.get(folder)?.watcher.close()
    this.watches.delete(folder)
  }

  close(): void {
    for (const { watcher } of this.watches.values()) watcher.close()
    this.watches.clear()
  }
}
