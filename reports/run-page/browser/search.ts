import type { RunModel } from './run-model.ts'

/** One search term, with a flag for each text, node and kind that it matches. */
interface Term {
  /** Empty if the term may match any field. */
  readonly field: string
  /** The event that a term such as `155` or `#155` names, or 0. */
  readonly number: number
  readonly texts: Uint8Array
  readonly nodes: Uint8Array
  readonly kinds: Uint8Array
}

/** Searches events for `word`, `field:word` or `#number` terms. Each distinct text is tested only once. */
export class Search {
  readonly model: RunModel
  readonly query: string
  readonly terms: readonly Term[]

  constructor(model: RunModel, query: string) {
    this.model = model
    this.query = query
    const words = query.toLowerCase().split(/\s+/)
    this.terms = words.filter((word) => word !== '').map((word) => this.term(word))
  }

  get isEmpty(): boolean {
    return this.terms.length === 0
  }

  term(word: string): Term {
    const [, field = '', value = word] = /^(node|from|kind|type|why):(.+)$/.exec(word) ?? []
    const { data, texts } = this.model
    const number = /^#?\d+$/.test(word) ? Number(word.replace('#', '')) : 0
    const marks = (names: readonly string[]): Uint8Array =>
      Uint8Array.from(names, (name) => {
        const text = name.toLowerCase()
        return (field === '' ? text.includes(value) : text === value) ? 1 : 0
      })
    return { field, number, texts: marks(texts), nodes: marks(data.nodes), kinds: marks(data.kinds) }
  }

  finds(event: number): boolean {
    const { node, peer, kind, label, reason, words, body } = this.model.columns
    const index = event - 1
    return this.terms.every(({ field, number, texts, nodes, kinds }) => {
      if (number === event) return true
      if (field === 'node') return nodes[node![index]!] === 1
      if (field === 'from') return nodes[peer![index]!] === 1
      if (field === 'kind') return kinds[kind![index]!] === 1
      if (field === 'type') return texts[label![index]!] === 1
      if (field === 'why') return texts[reason![index]!] === 1
      return (
        [words, body, label, reason].some((column) => texts[column![index]!] === 1) ||
        [node, peer].some((column) => nodes[column![index]!] === 1) ||
        kinds[kind![index]!] === 1
      )
    })
  }

  /** The event that the query names by its number, or 0. */
  get namedEvent(): number {
    const number = this.terms.length === 1 ? this.terms[0]!.number : 0
    return number <= this.model.length ? number : 0
  }

  /** The number of matching events. */
  count(): number {
    let found = 0
    for (let event = 1; event <= this.model.length; event++) if (this.finds(event)) found++
    return found
  }
}
