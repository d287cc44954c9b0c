import { importsOf } from './imports.ts'
import { finding, type Source, type SyntaxNode } from './source.ts'

type Sources = ReadonlyMap<string, Source>

const statementsOf = ({ program }: Source): readonly SyntaxNode[] => program['body'] as readonly SyntaxNode[]
const specifiersOf = (statement: SyntaxNode): readonly SyntaxNode[] => (statement['specifiers'] ?? []) as SyntaxNode[]
const nameIn = (identifier: unknown): string => (identifier as { readonly name?: string } | undefined)?.name ?? '*'

function targetOf(source: Source, statement: SyntaxNode): string | undefined {
  return importsOf(source).find(({ offset }) => offset === statement.start)?.target
}

/** What an entry point passes on from other files, each as `file#name`. */
export function exportedBy(entry: string, sources: Sources): readonly string[] {
  const source = sources.get(entry)!
  return statementsOf(source).flatMap((statement) => {
    const target = targetOf(source, statement)
    if (target === undefined || statement.type === 'ImportDeclaration') return []
    if (statement.type === 'ExportAllDeclaration') return exportedBy(target, sources)
    return specifiersOf(statement).map(({ local }) => `${target}#${nameIn(local)}`)
  })
}

/** Finds what a file takes from the project, other than the exported names and the files in its own folders. */
export function privateImports(source: Source, exported: readonly string[], own: RegExp): readonly string[] {
  return importsOf(source).flatMap(({ target, offset }) => {
    if (target === undefined || own.test(target)) return []
    const statement = statementsOf(source).find(({ start }) => start === offset)
    const specifiers = statement === undefined ? [] : specifiersOf(statement)
    const names = specifiers.length === 0 ? ['*'] : specifiers.map(({ imported, local }) => nameIn(imported ?? local))
    return names
      .filter((name) => !exported.includes(`${target}#${name}`))
      .map((name) => finding(source, offset, `imports ${name} from ${target}, which the package does not export`))
  })
}
