import { readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { type Listing, listingOf } from './folder-listing.ts'
import { isDataDirectory, privateEntries } from './private-files.ts'

/** Returns the entries of a folder on this host that belong to Petrel. */
export function privateEntriesAt(absolutePath: string, listing: Listing): Listing {
  return privateEntries(listing, (name) => listIfAllowed(join(absolutePath, name)))
}

/** Whether a folder is one of Petrel's, or lies inside one. The path must have no links. */
export function isPrivateFolder(realPath: string): boolean {
  const listing = listIfAllowed(realPath)
  if (isDataDirectory(listing)) return true
  for (let path = realPath; dirname(path) !== path; path = dirname(path)) {
    const parent = dirname(path)
    if (privateEntriesAt(parent, listIfAllowed(parent)).has(`${basename(path)}/`)) return true
  }
  return false
}

/** A folder that this user may not list belongs to someone else, and then so does any key in it. */
function listIfAllowed(absolutePath: string): Listing {
  try {
    return listingOf(readdirSync(absolutePath, { withFileTypes: true }))
  } catch (error) {
    if (['EACCES', 'EPERM', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return new Set()
    throw error
  }
}
