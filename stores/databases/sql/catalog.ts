import type { Comparison } from '../../contract/row-filters.ts'
import { parseDefinition, type Script } from './script.ts'
import type { Dialect } from './tokens.ts'

export interface Column {
  readonly name: string
  /** Null if equality cannot be decided outside the server, or if the server computes the value. */
  readonly comparison: Comparison | null
  /** The largest integer or length of text that is stored as it is. MySQL can cut a larger one to size. */
  readonly limit?: number | undefined
  /** What an INSERT stores by default: null, a value that no other row has, or something else. */
  readonly default: 'null' | 'fresh' | 'other'
}

/** A unique index or an exclusion constraint. */
export interface UniqueKey {
  /** Two rows can only collide if they are equal in these columns. */
  readonly columns: readonly string[]
  /** False if more than these columns decides, such as an expression or a condition. */
  readonly isComplete: boolean
}

export interface ForeignKey {
  readonly columns: readonly string[]
  /** The id of the referenced relation. */
  readonly parent: string
  readonly parentColumns: readonly string[]
  /** What happens to the referring rows. */
  readonly onDelete: 'nothing' | 'update' | 'delete'
  readonly onUpdate: 'nothing' | 'update'
}

export interface Relation {
  readonly id: string
  readonly schema: string
  readonly name: string
  /** In the words of the store's manual, such as `materialized view`. */
  readonly kind?: string
  /** Its name in snapshots. Null if it stores no rows that are compared, like a view or a partitioned table. */
  readonly table: string | null
  /** Set for a view, and null if its rows can come from anywhere. */
  readonly query?: string | null | undefined
  /** The ids of its partitions and of the tables that inherit from it. */
  readonly children: readonly string[]
  readonly columns: readonly Column[]
  readonly uniqueKeys: readonly UniqueKey[]
  readonly foreignKeys: readonly ForeignKey[]
  /** The code of triggers and rules, which can change what is written. */
  readonly triggers: readonly string[]
  /** The conditions of row security. */
  readonly policies: readonly string[]
  /** Defaults and checks, which may call routines. */
  readonly expressions: readonly string[]
}

export interface Routine {
  readonly name: string
  /** Null if it is not SQL. */
  readonly body: string | null
}

/** The relations and routines that a connection can name. Lookups ignore case and the search path, and find all matches. */
export class Catalog {
  readonly dialect: Dialect
  readonly relations: ReadonlyMap<string, Relation>
  private readonly byName: ReadonlyMap<string, readonly Relation[]>
  private readonly routines: ReadonlyMap<string, readonly Routine[]>
  private readonly referrers: ReadonlyMap<string, readonly (readonly [Relation, ForeignKey])[]>
  private readonly scripts = new Map<string | null, Script>()

  constructor(dialect: Dialect, relations: readonly Relation[], routines: readonly Routine[]) {
    this.dialect = dialect
    this.relations = new Map(relations.map((relation) => [relation.id, relation]))
    this.byName = Map.groupBy(relations, ({ name }) => name.toLowerCase())
    this.routines = Map.groupBy(routines, ({ name }) => name.toLowerCase())
    const references = relations.flatMap((child) => child.foreignKeys.map((key) => [child, key] as const))
    this.referrers = Map.groupBy(references, ([, { parent }]) => parent)
  }

  relationsNamed(path: readonly string[]): readonly Relation[] {
    const schema = path.at(-2)?.toLowerCase()
    const named = this.byName.get(path.at(-1)!.toLowerCase()) ?? []
    return named.filter((relation) => schema === undefined || relation.schema.toLowerCase() === schema)
  }

  routinesNamed(name: string): readonly Routine[] {
    return this.routines.get(name) ?? []
  }

  referrersOf({ id }: Relation): readonly (readonly [child: Relation, ForeignKey])[] {
    return this.referrers.get(id) ?? []
  }

  column({ columns }: Relation, name: string): Column | undefined {
    // PostgreSQL folds unquoted names, as the tokenizer has done. MySQL ignores the case of all column names.
    if (this.dialect === 'postgres') return columns.find((column) => column.name === name)
    return columns.find((column) => column.name.toLowerCase() === name.toLowerCase())
  }

  script(definition: string | null): Script {
    if (!this.scripts.has(definition)) this.scripts.set(definition, parseDefinition(definition, this.dialect))
    return this.scripts.get(definition)!
  }
}
