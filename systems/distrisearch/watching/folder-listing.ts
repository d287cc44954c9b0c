import type { Dirent } from 'node:fs'
import { readdir } from 'node:fs/promises'

/** Names that users do not intend to share: dotfiles such as settings and keys, and Office lock files. */
const HIDDEN = /^(?:\.|~\$)/

/** The names in a folder. Subfolders have a trailing slash. */
export type Listing = ReadonlySet<string>

/**
 * Lists a folder. Skips symbolic links, which could duplicate files, form cycles or expose files outside the folder.
 */
export async function listFolder(absolutePath: string): Promise<Listing> {
  return listingOf(await readdir(absolutePath, { withFileTypes: true }))
}

export function listingOf(entries: readonly Dirent[]): Listing {
  return new Set(entries.filter(({ name }) => !HIDDEN.test(name)).flatMap(nameOf))
}

function nameOf(entry: Dirent): readonly string[] {
  if (entry.isDirectory()) return [`${entry.name}/`]
  return entry.isFile() ? [entry.name] : []
}

/** Reconstructs the folder listings from a set of file paths. */
export function listingsOf(paths: Iterable<string>): Map<string, Listing> {
  const listings = new Map<string, Set<string>>()
  for (const path of paths) {
    const parts = path.split('/')
    for (let depth = 0; depth < parts.length; depth++) {
      const folder = parts
        .slice(0, depth)
        .map((part) => `${part}/`)
        .join('')
      const names = listings.get(folder) ?? new Set()
      listings.set(folder, names.add(depth === parts.length - 1 ? parts[depth]! : `${parts[depth]}/`))
    }
  }
  return listings
}
