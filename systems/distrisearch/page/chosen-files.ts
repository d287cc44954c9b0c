import type { Dragged, DroppedEntry, PageElement, PageFile } from './dom.ts'

export interface ChosenFile {
  readonly file: PageFile
  /** The relative path, including the chosen folder. */
  readonly path: string
}

export interface Unreadable {
  readonly path: string
  readonly problem: string
}

/** Collects files from a file picker or a drop. Folders are read recursively, skipping hidden entries. */
export class ChosenFiles {
  readonly add: (files: readonly ChosenFile[]) => void
  readonly refuse: (unreadable: Unreadable) => void

  constructor(add: ChosenFiles['add'], refuse: ChosenFiles['refuse']) {
    this.add = add
    this.refuse = refuse
  }

  takeFrom(field: PageElement): void {
    const files = Array.from(field.files ?? [], (file) => ({ file, path: file.webkitRelativePath || file.name }))
    this.add(files.filter(({ path }) => !path.includes('/') || !this.isHidden(path)))
    // Reset the input, so that choosing the same files again fires an event.
    field.value = ''
  }

  isHidden(path: string): boolean {
    return path.split('/').some((name) => name.startsWith('.'))
  }

  async takeDropped({ items }: Dragged): Promise<void> {
    // The items are only accessible until the event handler returns.
    const dropped = Array.from(items, (item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }))
    const entries = dropped.flatMap(({ entry }) => entry ?? [])
    // An image dragged from another page has no file system entry.
    this.add(dropped.flatMap(({ entry, file }) => (entry === null && file !== null ? [{ file, path: file.name }] : [])))
    for (const entry of entries) await this.takeEntry(entry)
  }

  /** Adds files as they are found, so that uploads start before the traversal ends. */
  async takeEntry(entry: DroppedEntry): Promise<void> {
    const path = entry.fullPath.replace(/^\//, '')
    try {
      if (entry.isDirectory) {
        for (const one of await this.entriesOf(entry)) if (!one.name.startsWith('.')) await this.takeEntry(one)
      } else {
        const file = await new Promise<PageFile>((resolve, reject) => {
          entry.file(resolve, reject)
        })
        this.add([{ file, path }])
      }
    } catch {
      this.refuse({ path, problem: 'it can’t be read' })
    }
  }

  /** `readEntries` returns batches, and an empty one at the end. */
  async entriesOf(folder: DroppedEntry): Promise<readonly DroppedEntry[]> {
    const reader = folder.createReader()
    const all: DroppedEntry[] = []
    for (;;) {
      const some = await new Promise<readonly DroppedEntry[]>((resolve, reject) => {
        reader.readEntries(resolve, reject)
      })
      if (some.length === 0) return all
      all.push(...some)
    }
  }
}
