import { watch, type FSWatcher } from 'node:fs'

/**
 * Reports changed folders, using one `fs.watch` per folder. These are only hints: operating systems drop events, limit
 * the number of watches, and may not support network drives.
 */
export class FolderHints {
  private readonly watches = new Map<string, FSWatcher>()
  private readonly changed = new Set<string>()

  /**
   * Replaces any earlier watch of the folder. That one is dead if the folder was deleted and created again, which cannot be
   * told from outside, because the new folder often gets the same inode.
   *
   * @returns false if the folder cannot be watched
   */
  watch(folder: string, absolutePath: string): boolean {
    this.forget(folder)
    try {
      const watcher = watch(absolutePath, () => this.changed.add(folder))
      watcher.on('error', () => this.changed.add(folder))
      this.watches.set(folder, watcher)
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
    this.watches.get(folder)?.close()
    this.watches.delete(folder)
  }

  close(): void {
    for (const watcher of this.watches.values()) watcher.close()
    this.watches.clear()
  }
}
