import type { RowFilter } from '../../contract/row-filters.ts'
import type { Catalog, ForeignKey, Relation } from './catalog.ts'
import { Evaluator, filterOf, type Known, NOTHING_KNOWN, type Parameter, renamed } from './known-values.ts'
import type { Mention, Verb } from './mentions.ts'
import type { Script } from './script.ts'

/** Built-in functions whose locks or signals connect statements that share no table. */
const COORDINATING =
  /^(?:pg_(?:try_)?advisory_\w+|pg_(?:terminate|cancel)_backend|setval|get_lock|release_(?:all_)?locks?|is_(?:free|used)_lock)$/
/** Built-in functions that run SQL or keep data of their own. */
const OPAQUE = /^(?:\w+_to_xml\w*|ts_stat|ts_rewrite|lo_\w+|lowrite|loread)$/

/** What an UPDATE sets. `columns` is undefined if it may be any. */
interface Change {
  readonly columns: readonly string[] | undefined
  readonly values: Known
}

/** A version of the rows that a statement may write. */
export interface RowWrite {
  readonly relation: Relation
  readonly version: 'old' | 'new'
  readonly known: Known
  /** For the new version of updated rows, the only columns that differ from the old one. */
  readonly assigned?: readonly string[] | undefined
}

const ANY_CHANGE: Change = { columns: undefined, values: NOTHING_KNOWN }

/** Everything that a script can reach, through views, routines, triggers, foreign keys and partitions. */
export class Reach {
  /** By the name of the table in snapshots. */
  readonly reads = new Map<string, RowFilter[]>()
  readonly writes = new Map<string, RowFilter[]>()
  readonly rowWrites: RowWrite[] = []
  /** The relations that it reads or writes, including those that store no rows. */
  readonly relations = new Set<Relation>()
  /** The script itself, and the stored code that it may run. */
  readonly scripts: Script[] = []
  /** It may read and write anything. */
  isOpaque = false
  /** It takes a named lock, or affects other sessions in a similar way. */
  coordinates = false
  /** It has an effect outside of tables, such as a notification. */
  hasSideEffect = false
  /** It may change a table as a whole, instead of row by row. */
  mayTruncate = false
  /** It may take another course instead of waiting for a lock. */
  testsLocks = false
  /** It reads rows in a query of its own, such as a subquery or one in a trigger. */
  private hasQuery = false
  private readonly catalog: Catalog
  private readonly visited = new Set<unknown>()

  constructor(catalog: Catalog, script: Script, parameters: readonly Parameter[]) {
    this.catalog = catalog
    this.run(script, parameters)
    // Only in a request is an unknown target certain to be a table, for example a temporary one.
    const isUnknown = ({ verb, path }: Mention): boolean => verb !== 'read' && catalog.relationsNamed(path).length === 0
    const callsUnknown =
      script.keywords.has('call') && ![...script.calls].some((name) => catalog.routinesNamed(name)[0])
    this.isOpaque ||= callsUnknown || script.relations.some(isUnknown)
  }

  /** Whether it reads only what its own text says, without views, routines or row security. */
  get isDirectRead(): boolean {
    return this.visited.size === 1 && this.writes.size === 0
  }

  /** Whether it depends on rows that it does not lock. Plain inserts, and changes to a row found by its key, do not. */
  get usesSnapshot(): boolean {
    const searches = ({ relation, version, known }: RowWrite): boolean =>
      version === 'old' &&
      !relation.uniqueKeys.some(({ columns, isComplete }) => isComplete && columns.every((name) => known.has(name)))
    return this.isOpaque || this.hasQuery || this.rowWrites.some(searches)
  }

  private run(script: Script, parameters: readonly Parameter[] = []): void {
    if (!this.isFirst(script)) return
    this.scripts.push(script)
    this.isOpaque ||= script.isOpaque
    this.mayTruncate ||= script.isOpaque || script.keywords.has('truncate')
    this.testsLocks ||= script.keywords.has('nowait') || script.keywords.has('locked')
    this.hasSideEffect ||= script.keywords.has('notify') || script.calls.has('pg_notify') || script.calls.has('nextval')
    for (const name of script.calls) {
      this.coordinates ||= COORDINATING.test(name)
      this.isOpaque ||= OPAQUE.test(name)
      this.runAll(this.catalog.routinesNamed(name).map(({ body }) => body))
    }
    for (const mention of script.relations)
      for (const relation of this.catalog.relationsNamed(mention.path)) this.use(relation, mention, parameters)
  }

  private runAll(definitions: readonly (string | null)[]): void {
    for (const definition of definitions) this.run(this.catalog.script(definition))
  }

  private use(relation: Relation, mention: Mention, parameters: readonly Parameter[]): void {
    const evaluator = new Evaluator(this.catalog, relation, parameters)
    const { verb, where, assignments, newRows, isUpsert } = mention
    this.hasQuery ||= verb === 'read'
    if (verb === 'read') return this.read(relation, evaluator.matching(where))
    const change = { columns: evaluator.assignedColumns(assignments), values: evaluator.assigned(assignments) }
    if (verb !== 'insert')
      return this.write(relation, verb, verb === 'any' ? NOTHING_KNOWN : evaluator.matching(where), change)
    for (const row of evaluator.inserted(newRows))
      this.write(relation, verb, row, isUpsert === true ? change : undefined)
  }

  private read(relation: Relation, given: Known): void {
    this.relations.add(relation)
    const known = relation.policies.length > 0 ? NOTHING_KNOWN : given
    add(this.reads, relation, known)
    this.runAll(relation.query === undefined ? relation.policies : [relation.query])
    for (const child of this.childrenOf(relation)) this.read(child, known)
  }

  /** For an insert, `known` describes the new row, and `change` what happens to a row that it collides with. */
  private write(relation: Relation, verb: Verb, known: Known, change: Change | undefined): void {
    const { triggers, policies, expressions, query } = relation
    this.relations.add(relation)
    if (!this.isFirst(JSON.stringify([relation.id, verb, [...known], change?.columns, change && [...change.values]])))
      return
    this.runAll([...triggers, ...policies, ...(verb === 'delete' ? [] : expressions)])
    for (const child of this.childrenOf(relation)) this.write(child, verb, known, change)
    if (query !== undefined) return this.writeThrough(relation, query, verb, change)
    if (triggers.length + policies.length === 0) return this.writeRows(relation, verb, known, change)
    this.read(relation, NOTHING_KNOWN)
    // PostgreSQL reports a cascade that a trigger causes by changing a key. For MySQL, it has to be assumed.
    const columns = this.catalog.dialect === 'postgres' ? change?.columns : undefined
    this.writeRows(relation, verb, NOTHING_KNOWN, change && { columns, values: NOTHING_KNOWN })
  }

  private writeThrough(view: Relation, query: string | null, verb: Verb, change: Change | undefined): void {
    this.read(view, NOTHING_KNOWN)
    for (const { path } of this.catalog.script(query).relations)
      for (const base of this.catalog.relationsNamed(path)) this.write(base, verb, NOTHING_KNOWN, change && ANY_CHANGE)
  }

  private writeRows(relation: Relation, verb: Verb, known: Known, change: Change | undefined): void {
    if (verb !== 'insert') this.addWrite({ relation, version: 'old', known })
    if (verb === 'insert' || verb === 'any') this.addWrite({ relation, version: 'new', known })
    if (verb !== 'insert') add(this.reads, relation, known)
    if (verb === 'insert' || verb === 'any') {
      const collisions = this.checkConstraints(relation, known, undefined)
      if (change !== undefined) for (const row of collisions) this.write(relation, 'update', row, change)
    }
    if (verb === 'update' || verb === 'any') this.update(relation, known, change ?? ANY_CHANGE)
    if (verb !== 'delete' && verb !== 'any') return
    // TRUNCATE … CASCADE ignores the actions of foreign keys.
    const isTruncation = verb === 'any' && this.catalog.dialect === 'postgres'
    for (const [child, key] of this.catalog.referrersOf(relation))
      this.follow(child, key, known, isTruncation ? 'any' : key.onDelete)
  }

  private update(relation: Relation, known: Known, { columns, values }: Change): void {
    const kept = [...known].filter(([name]) => columns?.includes(name) === false)
    const after: Known = new Map([...kept, ...values])
    this.addWrite({ relation, version: 'new', known: after, assigned: columns })
    this.checkConstraints(relation, after, columns)
    for (const [child, key] of this.catalog.referrersOf(relation))
      if (isAffected(key.parentColumns, columns)) this.follow(child, key, known, key.onUpdate)
  }

  /** Notes what the server reads to check a new version of a row. Returns the rows that it could collide with. */
  private checkConstraints(relation: Relation, row: Known, assigned: readonly string[] | undefined): readonly Known[] {
    for (const { columns, parent, parentColumns } of relation.foreignKeys) {
      const isNull = columns.some((name) => row.get(name)?.length === 1 && row.get(name)![0] === null)
      const referenced = this.catalog.relations.get(parent)
      if (referenced !== undefined && !isNull && isAffected(columns, assigned))
        this.read(referenced, renamed(row, columns, parentColumns))
    }
    const collisions = relation.uniqueKeys
      .filter(({ columns, isComplete }) => !isComplete || isAffected(columns, assigned))
      .filter(({ columns }) => !columns.some((name) => row.get(name) === 'fresh'))
      .map(({ columns }) => renamed(row, columns))
    for (const collision of collisions) add(this.reads, relation, collision)
    return collisions
  }

  private follow(child: Relation, key: ForeignKey, parent: Known, action: Verb | 'nothing'): void {
    const known = renamed(parent, key.parentColumns, key.columns)
    if (action === 'nothing') this.read(child, known)
    else
      this.write(
        child,
        action,
        known,
        action === 'update' ? { columns: key.columns, values: NOTHING_KNOWN } : undefined,
      )
  }

  private addWrite(write: RowWrite): void {
    add(this.writes, write.relation, write.known)
    this.rowWrites.push(write)
  }

  private childrenOf({ children }: Relation): readonly Relation[] {
    return children.flatMap((id) => this.catalog.relations.get(id) ?? [])
  }

  private isFirst(visit: unknown): boolean {
    return this.visited.size < this.visited.add(visit).size
  }
}

const reachesByScript = new WeakMap<Script, { readonly catalog: Catalog; readonly reach: Reach }>()

/** Returns what a script can reach with any parameters. The result is cached, because trials repeat their statements. */
export function findReach(script: Script, catalog: Catalog): Reach {
  if (reachesByScript.get(script)?.catalog !== catalog)
    reachesByScript.set(script, { catalog, reach: new Reach(catalog, script, []) })
  return reachesByScript.get(script)!.reach
}

function isAffected(columns: readonly string[], assigned: readonly string[] | undefined): boolean {
  return assigned === undefined || columns.some((name) => assigned.includes(name))
}

function add(filters: Map<string, RowFilter[]>, relation: Relation, known: Known): void {
  if (relation.table === null) return
  if (!filters.has(relation.table)) filters.set(relation.table, [])
  filters.get(relation.table)!.push(filterOf(relation, known))
}
