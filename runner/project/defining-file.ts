import { existsSync } from 'node:fs'
import { basename, dirname } from 'node:path'

/** Whether the file that defines a check or a scenario is still there. `package.json` stands for its project's folder. */
export function stillExists(definedIn: string): boolean {
  return existsSync(basename(definedIn) === 'package.json' ? dirname(definedIn) : definedIn)
}
