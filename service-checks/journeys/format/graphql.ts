import { parse } from '@0no-co/graphql.web'
import { filling } from './references.ts'

export interface GraphqlOperation {
  readonly isMutation: boolean
  /** Its first field, without any alias. */
  readonly field: string
}

/** What is needed of a definition or a selection. The library's own types need the package `graphql`. */
interface SyntaxNode {
  readonly kind: string
  readonly operation?: string
  readonly name?: { readonly value: string }
  readonly selectionSet?: { readonly selections: readonly SyntaxNode[] }
}

/** A check asks about the same few documents for every request that it sends. */
const MAX_REMEMBERED = 1000
const documents = new Map<string, readonly SyntaxNode[]>()

function definitionsOf(query: string): readonly SyntaxNode[] {
  if (!documents.has(query)) {
    if (documents.size >= MAX_REMEMBERED) documents.clear()
    // A reference stands where a value does, or within a string.
    const text = String(filling(() => 0)(query, { part: 'text', name: 'query', keys: [] }))
    try {
      documents.set(query, parse(text, { noLocation: true }).definitions)
    } catch {
      // It is the query of a search, or a test of a syntax error.
      documents.set(query, [])
    }
  }
  return documents.get(query)!
}

/** `definitions` shrinks with each fragment, so that a cycle of them ends. */
function firstField(node: SyntaxNode | undefined, definitions: readonly SyntaxNode[]): string | undefined {
  if (node === undefined || node.kind === 'Field') return node?.name?.value
  if (node.kind !== 'FragmentSpread') return firstField(node.selectionSet?.selections[0], definitions)
  const fragment = definitions.find(
    ({ kind, name }) => kind === 'FragmentDefinition' && name?.value === node.name?.value,
  )
  return firstField(
    fragment,
    definitions.filter((other) => other !== fragment),
  )
}

/** The operation of this name, or else the first. Undefined if the query is not GraphQL. */
export function operationIn(query: string, operationName: unknown): GraphqlOperation | undefined {
  const definitions = definitionsOf(query)
  const operations = definitions.filter((one) => one.kind === 'OperationDefinition')
  const chosen = operations.find(({ name }) => name !== undefined && name.value === operationName) ?? operations[0]
  const field = firstField(chosen, definitions)
  return field === undefined ? undefined : { isMutation: chosen!.operation === 'mutation', field }
}
