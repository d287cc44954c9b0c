/** Stores each row, table and fixture once, so that time and memory follow the rows that have changed. */
import { createHash } from 'node:crypto'
import type { Fixture, Row } from '../../journeys/format/journey.ts'

export interface StoredFixture {
  readonly id: string
  /** Equal for equal rows, whatever the counters are. */
  readonly rowsDigest: string
}

/** A row is named by its position in its file, and everything else by a digest, which is the same in all files. */
export type RowLine =
  | { readonly type: 'row'; readonly text: string }
  | { readonly type: 'table'; readonly id: string; readonly rows: readonly number[] }
  | { readonly type: 'member'; readonly id: string; readonly value: unknown }
  | { readonly type: 'fixture'; readonly id: string; readonly tables: IdsByName; readonly members: IdsByName }

type IdsByName = Readonly<Record<string, string>>

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url')
}

function mapValues<From, To>(object: Readonly<Record<string, From>>, map: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, map(value)]))
}

export class RowWriter {
  private readonly append: (lines: readonly RowLine[]) => void
  private readonly positions = new Map<string, number>()
  private readonly written = new Set<string>()
  private readonly lines: RowLine[] = []

  constructor(append: (lines: readonly RowLine[]) => void) {
    this.append = append
  }

  store({ tables: rowsByTable, ...others }: Fixture): StoredFixture {
    const tables = mapValues(rowsByTable, (rows) =>
      this.once('table', rows, (id) => ({ type: 'table', id, rows: rows.map((row) => this.positionOf(row)) })),
    )
    const members = mapValues<unknown, string>(others, (value) =>
      this.once('member', value, (id) => ({ type: 'member', id, value })),
    )
    const id = this.once('fixture', [tables, members], (own) => ({ type: 'fixture', id: own, tables, members }))
    if (this.lines.length > 0) this.append(this.lines.splice(0))
    return { id, rowsDigest: digestOf(JSON.stringify(tables)) }
  }

  private once(type: RowLine['type'], content: unknown, lineOf: (id: string) => RowLine): string {
    const id = digestOf(type + JSON.stringify(content))
    if (!this.written.has(id)) this.lines.push(lineOf(id))
    this.written.add(id)
    return id
  }

  private positionOf(row: Row): number {
    const text = JSON.stringify(row)
    if (!this.positions.has(text)) {
      this.positions.set(text, this.positions.size)
      this.lines.push({ type: 'row', text })
    }
    return this.positions.get(text)!
  }
}

/** Equal rows become one object, and equal tables one array, also across files. */
export class RowReader {
  private readonly rows = new Map<string, Row>()
  private readonly values = new Map<string, unknown>()

  async read(file: AsyncIterable<RowLine> | Iterable<RowLine>): Promise<void> {
    const rows: Row[] = []
    for await (const line of file) {
      if (line.type !== 'row') {
        if (!this.values.has(line.id)) this.values.set(line.id, this.valueOf(line, rows))
        continue
      }
      if (!this.rows.has(line.text)) this.rows.set(line.text, JSON.parse(line.text) as Row)
      rows.push(this.rows.get(line.text)!)
    }
  }

  fixture(id: string): Fixture {
    return this.values.get(id) as Fixture
  }

  private valueOf(line: Exclude<RowLine, { type: 'row' }>, rows: readonly Row[]): unknown {
    if (line.type === 'table') return line.rows.map((position) => rows[position])
    if (line.type === 'member') return line.value
    const resolve = (id: string): unknown => this.values.get(id)
    return { tables: mapValues(line.tables, resolve), ...mapValues(line.members, resolve) }
  }
}
