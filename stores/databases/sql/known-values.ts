/** What a statement and its parameters reveal about the columns of the rows that it touches. */
import { comparable, type RowFilter } from '../../contract/row-filters.ts'
import type { Catalog, Column, Relation } from './catalog.ts'
import type { Assignments, Equality, NewRows, Term } from './clauses.ts'

/** A bound parameter. Undefined if its value cannot be read. */
export type Parameter = string | bigint | null | undefined

/** By the column's name in the catalog: its possible values, or `fresh` for one that no other row has. */
export type Known = ReadonlyMap<string, readonly (string | null)[] | 'fresh'>

export const NOTHING_KNOWN: Known = new Map()

/** Evaluates the clauses of a statement for one relation. */
export class Evaluator {
  private readonly catalog: Catalog
  private readonly relation: Relation
  private readonly parameters: readonly Parameter[]

  constructor(catalog: Catalog, relation: Relation, parameters: readonly Parameter[]) {
    this.catalog = catalog
    this.relation = relation
    this.parameters = parameters
  }

  matching(where: readonly Equality[] = []): Known {
    return this.known(where.map(({ column, terms }) => [column, terms]))
  }

  /** The names of the assigned columns. Undefined if any column may change. */
  assignedColumns(assignments: Assignments | undefined): readonly string[] | undefined {
    const names = assignments && [...assignments.keys()].map((name) => this.catalog.column(this.relation, name)?.name)
    return names?.every((name) => name !== undefined) === true ? names : undefined
  }

  assigned(assignments: Assignments | undefined): Known {
    return this.known(Array.from(assignments ?? [], ([column, term]) => [column, [term]]))
  }

  inserted(newRows: NewRows | undefined): readonly Known[] {
    if (newRows === undefined) return [NOTHING_KNOWN]
    const all = this.relation.columns.map(({ name }) => name)
    const given = newRows.columns?.map((name) => this.catalog.column(this.relation, name)?.name) ?? all
    return newRows.rows.map((row) => {
      if (row.length !== given.length || given.includes(undefined)) return NOTHING_KNOWN
      return this.known(all.map((name) => [name, [row[given.indexOf(name)] ?? { kind: 'default' }]]))
    })
  }

  private known(pairs: readonly (readonly [column: string, readonly Term[]])[]): Known {
    const known = new Map<string, readonly (string | null)[] | 'fresh'>()
    for (const [name, terms] of pairs) {
      const column = this.catalog.column(this.relation, name)
      if (column === undefined) continue
      const values = terms.flatMap((term) => this.valuesOf(term, column)).map((value) => storedAs(value, column))
      if (terms[0]?.kind === 'default' && column.default === 'fresh') known.set(column.name, 'fresh')
      else if (values.every((value) => value !== undefined)) known.set(column.name, values)
    }
    return known
  }

  private valuesOf(term: Term, column: Column): readonly Parameter[] {
    if (term.kind === 'value') return [term.value]
    if (term.kind === 'parameter') return [this.parameters[term.index]]
    if (term.kind === 'list') return itemsOf(this.parameters[term.index])
    return [term.kind === 'default' && column.default === 'null' ? null : undefined]
  }
}

/** The items of a PostgreSQL array, if none of them needs an escape. */
function itemsOf(array: Parameter): readonly Parameter[] {
  if (typeof array !== 'string' || !array.startsWith('{') || !array.endsWith('}')) return [undefined]
  const items = array.slice(1, -1).split(',')
  return items.map((item) => (/^(?:"[^"\\]*"|[\w-]+)$/.test(item) ? item.replaceAll('"', '') : undefined))
}

/** Undefined if the server might store or compare the value as a different one. */
function storedAs(value: Parameter, { comparison, limit, default: initial }: Column): string | null | undefined {
  // MySQL replaces null and 0 with the next id.
  if (value === null) return initial === 'null' ? null : undefined
  if (value === undefined || comparison === null) return undefined
  if (comparison !== 'integer')
    return typeof value === 'string' && value.length <= (limit ?? Infinity) && !value.endsWith(' ') ? value : undefined
  const digits = comparable(String(value), comparison)
  if (digits === undefined || limit === undefined) return digits
  return Number(digits) >= (initial === 'fresh' ? 1 : 0) && Number(digits) <= limit ? digits : undefined
}

/** Keeps what is known about some columns, under the names that they have at the other end of a foreign key. */
export function renamed(known: Known, from: readonly string[], to: readonly string[] = from): Known {
  return new Map(from.flatMap((name, at) => (known.has(name) ? [[to[at]!, known.get(name)!] as const] : [])))
}

export function filterOf({ columns }: Relation, known: Known): RowFilter {
  return [...known].flatMap(([column, possible]) => {
    const comparison = columns.find(({ name }) => name === column)?.comparison ?? null
    if (comparison === null || possible === 'fresh') return []
    const values = possible.map((value) => comparable(value, comparison))
    return values.every((value) => value !== undefined) ? { column, comparison, values } : []
  })
}
