import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseSync } from 'oxc-parser'
import { ROOT } from '../support/compiler.ts'

/** The parts of a syntax tree node that the rules use. */
export interface SyntaxNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly [field: string]: unknown
}

/** A file of the project, parsed. */
export interface Source {
  /** Relative to the project root, with forward slashes. */
  readonly path: string
  readonly text: string
  readonly program: SyntaxNode
  readonly comments: readonly { readonly value: string; readonly start: number }[]
}

/** The library folders, from the lowest layer to the highest. */
export const LIBRARY = [
  'sim',
  'checks',
  'explore',
  'nodes',
  'scenarios',
  'reports',
  'nodejs',
  'async-nodes',
  'stores',
  'service-checks',
  'runtime',
  'runner',
  'systems',
  'commands',
  'bench',
] as const
export const DETERMINISTIC = ['sim', 'checks', 'explore', 'nodes', 'scenarios'] as const
const SOURCE_PLACES = [
  ...LIBRARY,
  'examples',
  'labs',
  'test',
  'cli.ts',
  'main.ts',
  'index.ts',
  'api',
  'bin',
  'scripts',
  'vitest.config.ts',
]

export function folderOf(path: string): string {
  return path.includes('/') ? path.slice(0, path.indexOf('/')) : path
}

export function parse(path: string, text: string): Source {
  const { program, comments, errors } = parseSync(path, text)
  if (errors.length > 0) throw new Error(`${path}: ${errors[0]?.message}`)
  return { path, text, program: program as unknown as SyntaxNode, comments }
}

/** Every source file of the project, sorted by path. */
export function projectSources(): readonly Source[] {
  return projectFiles(SOURCE_PLACES, /\.[cm]?[jt]s$/).map((path) => parse(path, readFileSync(join(ROOT, path), 'utf8')))
}

/** Returns the sorted paths that match `pattern` among the given files and, recursively, folders. */
export function projectFiles(places: readonly string[], pattern: RegExp): readonly string[] {
  const paths = places
    .filter((place) => existsSync(join(ROOT, place)))
    .flatMap((place) =>
      pattern.test(place)
        ? [place]
        : readdirSync(join(ROOT, place), { recursive: true, encoding: 'utf8' })
            .map((path) => `${place}/${path.replaceAll('\\', '/')}`)
            .filter((path) => pattern.test(path) && !path.includes('node_modules/')),
    )
  return paths.sort()
}

/** Calls `visit` for each node, outer ones first, with its parent and the name of the field it is in. */
export function walk(
  node: SyntaxNode,
  visit: (node: SyntaxNode, parent: SyntaxNode | undefined, field: string) => void,
  parent?: SyntaxNode,
  field = '',
): void {
  visit(node, parent, field)
  for (const name in node) {
    const value = node[name]
    if (isNode(value)) walk(value, visit, node, name)
    else if (Array.isArray(value)) for (const child of value) if (isNode(child)) walk(child, visit, node, name)
  }
}

function isNode(value: unknown): value is SyntaxNode {
  return typeof value === 'object' && value !== null && typeof (value as { type?: unknown }).type === 'string'
}

export function lineOf(source: Source, offset: number): number {
  return source.text.slice(0, offset).split('\n').length
}

/** Formats a finding as `sim/world.ts:12 message`. */
export function finding(source: Source, offset: number, what: string): string {
  return `${source.path}:${lineOf(source, offset)} ${what}`
}
