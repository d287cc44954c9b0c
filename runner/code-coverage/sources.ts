import { readFileSync } from 'node:fs'
import { relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { ScriptBranch } from './branches.ts'

/** Where a branch is in the code that a person edits. */
export interface SourcePlace {
  /** Relative to the working directory, or to Petrel's root for a bundled state machine. */
  readonly file: string
  /** Unknown for bundled state machines, which are compiled without source maps. */
  readonly line: number | undefined
  /** One line of code. */
  readonly code: string
}

/** A script that V8 has measured. */
export interface Script {
  readonly path: string
  readonly source: string
}

const DIST = fileURLToPath(new URL('../..', import.meta.url))
/** The bundler writes this comment before each module of a chunk. */
const MODULE_COMMENT = /^\/\/ ?(?:#region )?(nodes\/\S+)\.js$/gm
/** Enough to recognise a branch, and short enough for a line of a report. */
const MAX_CODE_CHARACTERS = 120

export function isBundledMachine(path: string): boolean {
  return path.startsWith(`${DIST}nodes${sep}`)
}

/** Returns a function that locates the branches of a script. */
export function locator(script: Script): (branch: ScriptBranch) => SourcePlace {
  return isBundledMachine(script.path) ? bundledLocator(script) : userLocator(script)
}

function bundledLocator({ path, source }: Script): (branch: ScriptBranch) => SourcePlace {
  const modules = [...source.matchAll(MODULE_COMMENT)].reverse()
  const ownName = portable(relative(DIST, path)).replace(/\.js$/, '')
  return ({ offset, code }) => {
    const name = modules.find(({ index }) => index <= offset)?.[1] ?? ownName
    return { file: `${name}.ts`, line: undefined, code: oneLine(code) }
  }
}

/** The TypeScript loader keeps line numbers but rewrites imported names, so the code is quoted from the file. */
function userLocator({ path }: Script): (branch: ScriptBranch) => SourcePlace {
  const lines = readFileSync(path, 'utf8').split('\n')
  const file = portable(relative(process.cwd(), path))
  return ({ line }) => ({ file, line, code: oneLine(lines[line - 1] ?? '') })
}

function oneLine(code: string): string {
  return code.replaceAll(/\s+/g, ' ').trim().slice(0, MAX_CODE_CHARACTERS)
}

function portable(path: string): string {
  return path.replaceAll(sep, '/')
}
