import { type Folder, isInAny } from '../../../nodes/distrisearch/files/folders.ts'
import type { FileName } from '../../../nodes/distrisearch/files/version.ts'
import { MAX_FOLDERS } from '../../../nodes/distrisearch/messages/schemas.ts'
import type { Caller } from '../../../runtime/http/policy.ts'
import type { Records } from './records.ts'
import { spellingsOf } from '../files/lookup.ts'

const RECORD_PATH = 'public-folders'

/** The folders that guests may read. */
export class PublicFolders {
  private readonly records: Records

  constructor(records: Records) {
    this.records = records
  }

  async all(): Promise<readonly Folder[]> {
    return (await this.records.find<readonly Folder[]>(RECORD_PATH))?.value ?? []
  }

  /** The public folders in every Unicode normalization form, for matching file names. */
  async readable(): Promise<readonly Folder[]> {
    const all = await this.all()
    const others = all.flatMap(({ node, path }) =>
      spellingsOf(path)
        .slice(1)
        .map((spelling) => ({ node, path: spelling })),
    )
    return [...all, ...others].slice(0, MAX_FOLDERS)
  }

  /** Whether the caller may read the file, or even learn that it exists. */
  async isReadable(name: FileName, caller: Caller): Promise<boolean> {
    return caller.may('read:private') || isInAny(await this.readable(), name)
  }

  /** Publishes a folder, or unpublishes it with its subfolders. Returns the reason if nothing was changed. */
  async mark(folder: Folder, isPublic: boolean): Promise<string | undefined> {
    let problem: string | undefined
    await this.records.change<readonly Folder[]>(RECORD_PATH, (known = []) => {
      const others = known.filter((other) => !contains(folder, other) || (isPublic && !contains(other, folder)))
      const parent = isPublic ? undefined : others.find((other) => contains(other, folder))
      problem =
        parent &&
        `the folder is inside the public folder ${parent.node}/${parent.path}; unpublish that one, or move the files`
      if (isPublic && others.length >= MAX_FOLDERS)
        problem = `at most ${MAX_FOLDERS} folders can be public; publish a common parent instead`
      if (problem !== undefined) return undefined
      return isPublic ? [...others, folder] : others
    })
    return problem
  }
}

function contains(outer: Folder, inner: Folder): boolean {
  return isInAny([{ ...outer, path: outer.path.normalize() }], { ...inner, path: `${inner.path.normalize()}/` })
}
