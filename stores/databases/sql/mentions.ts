/** Finds the relations and routines that SQL names. It may find too many, since the catalog discards the others. */
import { type Assignments, assignmentsAt, type Equality, equalitiesOf, type NewRows, newRowsAt } from './clauses.ts'
import { type Dialect, findKeyword, isName, isSymbol, pathAt, split, type Token, wordOf, words } from './tokens.ts'

/** `any` stands for MERGE, REPLACE and TRUNCATE, which are treated as all three kinds of write to any row. */
export type Verb = 'read' | 'insert' | 'update' | 'delete' | 'any'

/** One use of a table or view. */
export interface Mention {
  readonly path: readonly string[]
  readonly verb: Verb
  /** The conditions of the statement that may be about this relation. */
  readonly where?: readonly Equality[] | undefined
  /** What an UPDATE or an upsert sets. Undefined if that is not known. */
  readonly assignments?: Assignments | undefined
  readonly newRows?: NewRows | undefined
  readonly isUpsert?: boolean
}

export interface Mentions {
  readonly relations: Mention[]
  /** The names, without their schemas, of everything that is written like a call. */
  readonly calls: Set<string>
  /** Every unquoted word that does not follow a dot. */
  readonly keywords: Set<string>
}

const MODIFIERS = words('only lateral table into ignore low_priority high_priority delayed quick')
const QUERY_STARTS = words('select with values insert update delete merge')
const AFTER_TABLES = words('where set select values returning group order having limit window union except intersect')
const NOT_TABLES = words('set values default when select')
const NOT_ALIASES = words(`where set on using join left right inner cross full natural straight_join group order having
  limit offset fetch for window returning lock use force ignore`)
const SET = words('set')
const UPDATE = words('update')
/** An UPDATE after one of these words is part of a locking clause or an upsert. In MySQL, DO begins the body of a loop. */
const BEFORE_OTHER_UPDATE = { postgres: words('for key do'), mysql: words('for key') }

/** In a `definition`, such as the body of a routine, a name may be a variable instead of a column. */
type Level = 'statement' | 'subquery' | 'definition'

/** `isRequest` is false for routines and other definitions. */
export function mentionsIn(tokens: readonly Token[], dialect: Dialect, isRequest: boolean): Mentions {
  const level = isRequest ? 'statement' : 'definition'
  const found: Mentions = { relations: [], calls: new Set(), keywords: new Set() }
  for (const statement of split(tokens, ';')) new Scanner(statement, dialect, found, level).scan(undefined)
  return found
}

/** Scans the tokens at one depth of one statement. */
class Scanner {
  private readonly tokens: readonly Token[]
  private readonly dialect: Dialect
  private readonly found: Mentions
  private readonly level: Level
  /** What happens to the tables of the current list. Undefined outside of such a list. */
  private verb: Verb | undefined
  private expectsTable = false
  private awaitsDeleteList = false

  constructor(tokens: readonly Token[], dialect: Dialect, found: Mentions, level: Level) {
    this.tokens = tokens
    this.dialect = dialect
    this.found = found
    this.level = level
  }

  scan(verb: Verb | undefined): void {
    const { tokens } = this
    const innerLevel = this.level === 'definition' ? 'definition' : 'subquery'
    this.beginList(verb)
    for (let at = 0; at < tokens.length;) {
      const token = tokens[at]!
      if (isName(token)) {
        at = this.name(at)
        continue
      }
      const isJoin = this.expectsTable && !QUERY_STARTS.has(wordOf(token.items[0]))
      if (token.kind === 'group')
        new Scanner(token.items, this.dialect, this.found, innerLevel).scan(isJoin ? this.verb : undefined)
      this.expectsTable = this.verb !== undefined && isSymbol(token, ',')
      at++
    }
  }

  /** Returns the position after the name. */
  private name(at: number): number {
    const { tokens, found } = this
    const { path, end } = pathAt(tokens, at)
    const word = path.length === 1 ? wordOf(tokens[at]) : ''
    const isCall = tokens[end]?.text === '(' && tokens[end].kind === 'group'
    const isInsertTarget = this.expectsTable && this.verb === 'insert'
    if ((isCall && !isInsertTarget) || wordOf(tokens[at - 1]) === 'call') found.calls.add(path.at(-1)!.toLowerCase())
    // SQLite has INSERT OR IGNORE, UPDATE OR REPLACE and so on.
    if (this.expectsTable && word === 'or') return end + 1
    if (!this.expectsTable || NOT_TABLES.has(word) || word === 'from') {
      found.keywords.add(word)
      this.expectsTable = false
      this.keyword(word, wordOf(tokens[at - 1]), isCall)
    } else if (!MODIFIERS.has(word)) {
      found.relations.push(this.mention(path, end))
      if (isInsertTarget) this.verb = undefined
      this.expectsTable = false
    }
    return end
  }

  private keyword(word: string, previous: string, isCall: boolean): void {
    // MySQL can update or delete from every table of a join.
    const joined = this.dialect === 'mysql' ? (this.verb ?? 'read') : 'read'
    if (word === 'delete') this.awaitsDeleteList = true
    else if (word === 'from') {
      this.beginList(this.awaitsDeleteList ? 'delete' : 'read')
      this.awaitsDeleteList = false
    } else if (word === 'join' || word === 'table' || (word === 'straight_join' && this.verb !== undefined))
      this.beginList(joined)
    else if (word === 'using' && this.verb !== undefined) this.beginList(joined)
    else if (word === 'update' && !BEFORE_OTHER_UPDATE[this.dialect].has(previous)) this.beginList('update')
    else if (word === 'insert' && !isCall) this.beginList('insert')
    else if ((word === 'merge' || word === 'replace' || word === 'truncate') && !isCall) this.beginList('any')
    else if (AFTER_TABLES.has(word) && previous !== 'for') this.beginList(undefined)
  }

  private beginList(verb: Verb | undefined): void {
    this.verb = verb
    this.expectsTable = verb !== undefined
  }

  /** `end` is the position after the relation's name. */
  private mention(path: readonly string[], end: number): Mention {
    const { tokens, level } = this
    const verb = this.verb!
    if (verb === 'insert') {
      const update = findKeyword(tokens, UPDATE, end)
      const isUpsert = update < tokens.length
      const assignments = isUpsert
        ? this.assignments(update + (wordOf(tokens[update + 1]) === 'set' ? 2 : 1))
        : undefined
      return { path, verb, isUpsert, assignments, newRows: newRowsAt(tokens, end) }
    }
    const assignments = verb === 'update' ? this.assignments(findKeyword(tokens, SET, end) + 1) : undefined
    return { path, verb, assignments, where: level === 'definition' ? undefined : this.conditionsOn(path, end) }
  }

  private assignments(start: number): Assignments | undefined {
    const assignments = assignmentsAt(this.tokens, start)
    // In a join, a value may be meant for a column of the same name in another table.
    const isPlain =
      this.level === 'statement' && !this.found.relations.some(({ verb }) => verb === 'update') && !this.isJoin(start)
    return isPlain
      ? assignments
      : assignments && new Map([...assignments.keys()].map((name) => [name, { kind: 'unknown' }]))
  }

  private isJoin(end: number): boolean {
    const isUpdate = wordOf(this.tokens[0]) === 'update'
    return isUpdate && this.tokens.slice(0, end).some((token) => isSymbol(token, ',') || wordOf(token).endsWith('join'))
  }

  private conditionsOn(path: readonly string[], end: number): readonly Equality[] {
    const { tokens } = this
    if (!['select', 'update', 'delete'].includes(wordOf(tokens[0]))) return []
    const aliasAt = wordOf(tokens[end]) === 'as' ? end + 1 : end
    const hasAlias = isName(tokens[aliasAt]) && !NOT_ALIASES.has(wordOf(tokens[aliasAt]))
    // A list after the alias renames the columns.
    if (tokens[hasAlias ? aliasAt + 1 : end]?.kind === 'group') return []
    const names = hasAlias ? [tokens[aliasAt]!.text] : path
    return equalitiesOf(tokens).filter(({ qualifier }) =>
      qualifier.every((part, at) => part === names[names.length - qualifier.length + at]),
    )
  }
}
