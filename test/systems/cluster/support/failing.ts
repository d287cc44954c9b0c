import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../../../support/temp-folder.ts'

/** Lets a process meet I/O errors on the files whose paths end with `path`. */
export function failing(path: string) {
  const switchFile = join(temporaryFolder(), 'failing')
  const preload = `--require ${join(import.meta.dirname, 'failing-file.cjs')}`
  return {
    environment: { NODE_OPTIONS: preload, FAILING_PATH: path, FAILING_SWITCH: switchFile },
    begin: () => writeFileSync(switchFile, ''),
    end: () => rmSync(switchFile),
    hasFailed: () => existsSync(`${switchFile}.log`),
  }
}
