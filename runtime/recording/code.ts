import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { codeHash, shippedFiles } from '../installation/code-hash.ts'
import { userFiles } from '../../nodejs/modules/user-files.ts'

/** Hashes the code that decides what a recorded machine does: Petrel's, and a user's module with its imports. */
export function recordedCodeHash(codeFile: string | undefined): string {
  return codeHash([...factoryFiles(), ...(codeFile === undefined ? [] : userFiles(codeFile))])
}

/** The code that builds machines from a configuration: the applications, and the set-up of `petrel chaos`. */
function factoryFiles(): readonly string[] {
  const chaos = new URL(`../../runner/chaos/system-under-test${extname(import.meta.url)}`, import.meta.url)
  return [...shippedFiles(['systems']), fileURLToPath(chaos)]
}
