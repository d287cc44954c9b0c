import { createHash } from 'node:crypto'
import { createReadStream, statSync } from 'node:fs'
import { resolve, sep } from 'node:path'
import type { FoundTables } from './find-tables.ts'
import { fileBytes } from '../../../runtime/text/file-bytes.ts'

/** Removes earlier result files from the list of skipped files, in case they are inside the input folder. */
export function withoutResults(found: FoundTables, data: string, results: string): FoundTables {
  const prefix = resolve(results) + sep
  if ((resolve(data) + sep).startsWith(prefix)) return found
  return { ...found, others: found.others.filter((path) => !resolve(path).startsWith(prefix)) }
}

/** Names the files that are skipped, and those that are counted twice. */
export async function fileWarnings({
  files,
  others,
  groups = [...files.values()],
}: FoundTables): Promise<readonly string[]> {
  const warnings = others.map((path) =>
    /\.(?:csv|tsv|txt)(?:\.gz)?$/i.test(path)
      ? `Skipped ${path}: its name or location matches no table. To include it, move it next to the table's other files and name it after the table.`
      : `Skipped ${path}: unsupported format. To include it, convert it to .csv or .csv.gz.`,
  )
  for (const paths of groups) {
    const sizes = paths.map((path) => statSync(path, { throwIfNoEntry: false })?.size)
    const firstByDigest = new Map<string, string>()
    for (const [index, path] of paths.entries()) {
      if (sizes.indexOf(sizes[index]) === sizes.lastIndexOf(sizes[index])) continue
      // A file that cannot be read is reported by the reader.
      const digest = await digestOf(path).catch(() => path)
      const first = firstByDigest.get(digest)
      if (first === undefined) firstByDigest.set(digest, path)
      else if (await hasRows(path).catch(() => false))
        warnings.push(`${first} and ${path} are identical, and both are counted. Remove one if it is a copy.`)
    }
  }
  return warnings
}

async function digestOf(path: string): Promise<string> {
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer)
  return hash.digest('hex')
}

/** Files that only have a header, such as those of empty months, are identical but harmless. */
async function hasRows(path: string): Promise<boolean> {
  const chunks = fileBytes(path)
  const { value: head = '' } = await chunks.next()
  await chunks.return()
  return /[\r\n]/.test(head.toString().replaceAll('\0', '').trim())
}
