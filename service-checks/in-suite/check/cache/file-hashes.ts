import { readdirSync, readFileSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { hashText } from './fingerprint.ts'

/** Hashes files by their contents and folders by their listing. Each is read again only after it has changed. */
export class FileHashes {
  private readonly root: string
  private readonly known = new Map<string, { readonly changedNs: bigint; readonly hash: string }>()

  constructor(root: string) {
    this.root = root
  }

  hashAll(files: readonly string[]): string {
    const hashes = [...files].sort().map((file) => this.hashOne(resolve(this.root, file)))
    return hashText(hashes.join())
  }

  private hashOne(path: string): string {
    try {
      const stats = statSync(path, { bigint: true })
      if (stats.isDirectory()) return hashText(readdirSync(path).sort().join('/'))
      if (!stats.isFile()) return 'special'
      if (this.known.get(path)?.changedNs !== stats.ctimeNs)
        this.known.set(path, { changedNs: stats.ctimeNs, hash: hashText(readFileSync(path)) })
      return this.known.get(path)!.hash
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException
      // The application gets these errors too. After any other error, the contents are unknown and must match nothing.
      return ['ENOENT', 'ENOTDIR', 'EACCES'].includes(code) ? code : crypto.randomUUID()
    }
  }
}
