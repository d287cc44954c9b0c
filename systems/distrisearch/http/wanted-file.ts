import { fileId } from '../../../nodes/distrisearch/files/file-id.ts'
import type { FileName, FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import type { Desk } from '../files/desk.ts'
import { findByFileId } from '../files/lookup.ts'
import { resourceOf } from '../files/resource-id.ts'

/** The file that a URL names by its `id`, or the one version that it names by its `fileId`. */
export interface WantedFile {
  readonly name: FileName
  readonly accepts: (version: FileVersion) => boolean
}

/** A resource id never matches, because it starts with a capital letter that is no hex digit. */
const FILE_ID = /^[0-9a-f]{64}$/i

export async function wantedFile(desk: Desk, id: string): Promise<WantedFile | undefined> {
  if (!FILE_ID.test(id)) {
    const name = resourceOf(id)
    return name && { name, accepts: () => true }
  }
  const wantedId = id.toLowerCase()
  const name = await findByFileId(desk, wantedId)
  return name && { name, accepts: (version) => fileId(version, version.content!.hash) === wantedId }
}
