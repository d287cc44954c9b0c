import { SYSTEM_NAMES } from '../../systems/index.ts'
import { importsOf } from './imports.ts'
import { finding, type Source, type SyntaxNode, walk } from './source.ts'

const CATALOGUE = /^commands\/catalogue\//
/** The code that serves any system. */
const SHARED = /^(?:commands|systems\/(?:cluster|compose|fixed|own|replicated|ring|pipeline))\//
/** The part of it that also serves any membership. */
const ABOVE_MEMBERSHIPS = /^(?:commands|systems\/(?:cluster|compose))\//
const MEMBERSHIPS = /^systems\/(?:fixed|replicated|ring)\//
/** Also matches identifiers such as `raftKvSystem`, and the path of an import from a system's folder. */
const NAMES = new RegExp(SYSTEM_NAMES.map((name) => name.replaceAll('-', '[-_]?')).join('|'), 'gi')

/** Finds the names of systems in shared code and its comments. Only the catalogue and help examples may have them. */
export function namedSystems(source: Source): readonly string[] {
  if (!SHARED.test(source.path) || CATALOGUE.test(source.path)) return []
  const examples = exampleCalls(source)
  return [...source.text.matchAll(NAMES)]
    .filter(({ index }) => !examples.some(({ start, end }) => start <= index && index < end))
    .map(({ 0: name, index }) => finding(source, index, `names the system ${name}`))
}

/** Finds imports of a particular membership in code that may know only the interface. */
export function importedMemberships(source: Source): readonly string[] {
  if (!ABOVE_MEMBERSHIPS.test(source.path) || CATALOGUE.test(source.path)) return []
  return importsOf(source)
    .filter(({ target = '' }) => MEMBERSHIPS.test(target))
    .map(({ specifier, offset }) => finding(source, offset, `may not import the membership in ${specifier}`))
}

function exampleCalls(source: Source): readonly SyntaxNode[] {
  const calls: SyntaxNode[] = []
  walk(source.program, (node) => {
    if (node.type === 'CallExpression' && (node['callee'] as SyntaxNode)['name'] === 'examples') calls.push(node)
  })
  return calls
}
