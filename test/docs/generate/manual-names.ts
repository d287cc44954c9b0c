import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../support/compiler.ts'
import { MANUAL_PAGES } from '../pages.ts'

const IMPORT_LIST = /import (?:type )?\{([^}]*)\} from 'petrel[/']/g

/** The names that the manual imports in its examples. */
export function namesInManual(): ReadonlySet<string> {
  const manual = MANUAL_PAGES.map((path) => readFileSync(join(ROOT, path), 'utf8')).join('\n')
  const mentions = [...manual.matchAll(IMPORT_LIST)]
  return new Set(mentions.flatMap(([, names]) => names!.split(/\W+/)))
}
