import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/**
 * Copies the build with some lines changed to imitate a later version, and returns its folder. Throws if a line is not
 * found, so that the copy always differs.
 */
export function otherCode(changes: Readonly<Record<string, readonly [line: string, next: string]>>): string {
  const folder = temporaryFolder()
  for (const name of ['dist', 'package.json']) cpSync(join(ROOT, name), join(folder, name), { recursive: true })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  for (const [path, [line, next]] of Object.entries(changes)) {
    const file = join(folder, 'dist', path)
    const text = readFileSync(file, 'utf8')
    if (!text.includes(line)) throw new Error(`${path} has no line ${line}`)
    writeFileSync(file, text.replace(line, next))
  }
  return folder
}
