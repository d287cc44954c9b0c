import type { PageElement } from '../../timeline/dom.ts'
import type { Field } from './run-model.ts'
import type { RunView } from './run-view.ts'
import { indent } from './indent.ts'

type Fields = ReadonlyMap<string, Field>

/**
 * The node states at the selected event, with a column per node and a row per field. Fields that differ between nodes
 * of one role come first, since most failures involve servers that disagree.
 */
export class NodeTable {
  readonly page: RunView
  /** The sections that the user has expanded. */
  readonly open = new Set<string>()
  /** Beyond this many nodes of one role, only those of the diagram are shown. */
  readonly maxNodes = 12
  /** In pixels, as the style has them. */
  readonly labelWidth = 100
  readonly letterWidth = 6.7
  readonly cellPadding = 6
  width = 0

  constructor(page: RunView) {
    this.page = page
  }

  draw(): void {
    const { page } = this
    const { parts, nodes } = page.model.data
    const known = nodes.map((_, node) => node).filter((node) => parts[node] !== '')
    known.sort((a, b) => nodes[a]!.localeCompare(nodes[b]!, 'en', { numeric: true }))
    const names = [...new Set(known.map((node) => parts[node]!))].sort((a, b) => this.rank(a) - this.rank(b))
    this.width = page.element('states').clientWidth
    page.element('states').replaceChildren(
      ...names.map((part, index) =>
        this.part(
          part,
          known.filter((node) => parts[node] === part),
          index === 0,
        ),
      ),
    )
  }

  /** Clients come last, because their state rarely explains a failure. */
  rank(part: string): number {
    return part === 'client' ? 1 : 0
  }

  part(part: string, all: readonly number[], isFirst: boolean): PageElement {
    const { page } = this
    const nodes = all.filter(
      (node, index) => page.columns.includes(node) || (index < this.maxNodes && !page.isHidden(node)),
    )
    const fields = nodes.map((node) => page.model.fieldsAt(node, page.cursor))
    const names = this.order(fields)
    // Nodes that are down have no state, and are left out of the comparison.
    const alive = fields.filter((own) => own.size > 0)
    const differs = (name: string): boolean => new Set(alive.map((own) => own.get(name)?.identity)).size > 1
    const changed = (name: string): boolean => fields.some((own) => this.isNew(own.get(name)))
    const showsAll = alive.length === 1 || names.length === 1
    const relevant = names.filter((name) => showsAll || differs(name) || changed(name))
    const others = names.filter((name) => !relevant.includes(name))
    const box = page.make('details', '', 'part')
    box.open = isFirst !== this.open.has(part)
    const title = page.make('summary', all.length === 1 ? part : `${part}s`)
    title.addEventListener('click', () => {
      if (this.open.has(part)) this.open.delete(part)
      else this.open.add(part)
    })
    box.append(title, ...this.notices(all, nodes, fields))
    if (relevant.length > 0) box.append(this.table(nodes, fields, relevant))
    if (others.length === 0) return box
    const rest = page.make('details', '', 'rest')
    const key = `${part} rest`
    rest.open = this.open.has(key)
    const words = page.make('summary', `${others.length} identical ${others.length === 1 ? 'field' : 'fields'}`)
    words.addEventListener('click', () => {
      if (this.open.has(key)) this.open.delete(key)
      else this.open.add(key)
    })
    rest.append(words, this.table(nodes, fields, others))
    box.append(rest)
    return box
  }

  /** Names the nodes that the comparison leaves out, and those whose values may be stale. */
  notices(all: readonly number[], nodes: readonly number[], fields: readonly Fields[]): readonly PageElement[] {
    const { page } = this
    const isDown = (node: number): boolean => page.model.roleAt(node, page.cursor)?.[3] === 'down'
    const hasState = (node: number): boolean => fields[nodes.indexOf(node)]!.size > 0
    const groups = {
      'Hidden, and not compared': all.filter((node) => !nodes.includes(node)),
      Down: nodes.filter((node) => isDown(node) && !hasState(node)),
      'Down, shown with the last value': nodes.filter((node) => isDown(node) && hasState(node)),
      'No state in this report at this event': nodes.filter((node) => !isDown(node) && !hasState(node)),
    }
    return Object.entries(groups)
      .filter(([, group]) => group.length > 0)
      .map(([title, group]) =>
        page.make('p', `${title}: ${group.map((node) => page.model.node(node)).join(', ')}`, 'note'),
      )
  }

  /** Orders fields: role and term first, then scalars, then collections. */
  order(fields: readonly ReadonlyMap<string, Field>[]): readonly string[] {
    const names = [...new Set(fields.flatMap((own) => [...own.keys()]))]
    const rank = (name: string): number => {
      if (/^(role|status|mode|phase|term|epoch|view|ballot)$/.test(name)) return 0
      return fields.every((own) => !/^[[{<]/.test(own.get(name)?.value ?? '')) ? 1 : 2
    }
    return names.sort((a, b) => rank(a) - rank(b))
  }

  /** Whether the field changed since the previous row. */
  isNew(field: Field | undefined): boolean {
    const { page } = this
    const before = page.row > 0 ? page.rows.at(page.row - 1).events.at(-1)! : 0
    return field !== undefined && field.since > before && page.cursor > 0
  }

  table(nodes: readonly number[], fields: readonly Fields[], names: readonly string[]): PageElement {
    const isLong = (name: string): boolean => {
      const values = fields.flatMap((own) => own.get(name) ?? [])
      const hidesDifference =
        new Set(values.map(({ value }) => value)).size !== new Set(values.map(({ identity }) => identity)).size
      return hidesDifference || values.some(({ value }) => value.length > Math.max(10, 32 / nodes.length))
    }
    const short = names.filter((name) => !isLong(name))
    const box = this.page.make('div', '', 'fields')
    for (const indexes of short.length === 0 ? [] : this.fitting(nodes, fields, short)) {
      const ownNodes = indexes.map((index) => nodes[index]!)
      const ownFields = indexes.map((index) => fields[index]!)
      box.append(this.grid(ownNodes, ownFields, short))
    }
    box.append(...names.filter(isLong).flatMap((name) => this.longField(name, nodes, fields)))
    return box
  }

  /** Divides the columns among as many tables as the width of the panel requires. */
  fitting(nodes: readonly number[], fields: readonly Fields[], names: readonly string[]): readonly number[][] {
    const tables: number[][] = []
    let room = 0
    for (const [index, node] of nodes.entries()) {
      const lengths = names.map((name) => fields[index]!.get(name)?.value.length ?? 1)
      const width = Math.max(this.page.model.node(node).length, ...lengths) * this.letterWidth + this.cellPadding
      if (width > room) {
        tables.push([])
        room = this.width - this.labelWidth
      }
      tables.at(-1)!.push(index)
      room -= width
    }
    return tables
  }

  grid(nodes: readonly number[], fields: readonly Fields[], names: readonly string[]): PageElement {
    const { page } = this
    const table = page.make('table', '')
    const head = page.make('tr', '')
    head.append(page.make('th', ''), ...nodes.map((node) => this.cell('th', page.model.node(node), 'col')))
    table.append(head)
    for (const name of names) {
      const row = page.make('tr', '')
      row.append(this.cell('th', name, 'row'))
      for (const own of fields) {
        const cell = page.make('td', '')
        cell.append(this.value(own.get(name), 0))
        row.append(cell)
      }
      table.append(row)
    }
    return table
  }

  /** A line for each node, which expands to as much of the value as the report has. */
  longField(
    name: string,
    nodes: readonly number[],
    fields: readonly ReadonlyMap<string, Field>[],
  ): readonly PageElement[] {
    const { page } = this
    const same = this.sameBeginning(fields.flatMap((own) => own.get(name)?.value ?? []))
    const lines = nodes.flatMap((node, index) => {
      const field = fields[index]!.get(name)
      if (field === undefined) return []
      const key = `${node} ${name}`
      const line = page.make('details', '', 'value')
      const summary = page.make('summary', '')
      summary.append(page.make('b', `${page.model.node(node)} `), this.value(field, same))
      summary.addEventListener('click', () => this.open.delete(key) || this.open.add(key))
      line.open = this.open.has(key)
      line.append(summary, page.make('pre', indent(field.value)))
      const command = `petrel replay TOKEN --at ${page.cursor} --json`
      if (field.isCut) line.append(page.make('p', `This value is cut. ${command} prints all of it.`, 'note'))
      return [line]
    })
    const title = page.make('h2', name)
    title.append(page.make('small', this.comparison(name, nodes, fields)))
    return [title, ...lines]
  }

  /** Says which whole values are equal, such as `n1 ≠ n2 = n3`, because their lines show only a part. */
  comparison(name: string, nodes: readonly number[], fields: readonly Fields[]): string {
    const groups = new Map<Field['identity'], string[]>()
    let isCut = false
    for (const [index, node] of nodes.entries()) {
      const field = fields[index]!.get(name)
      if (field === undefined) continue
      groups.set(field.identity, [...(groups.get(field.identity) ?? []), this.page.model.node(node)])
      isCut ||= field.isCut
    }
    const equalities = [...groups.values()].map((group) => group.join(' = ')).join(' ≠ ')
    return `${nodes.length > 1 ? ` ${equalities}` : ''}${isCut ? ' (shown in part)' : ''}`
  }

  value(field: Field | undefined, skipped: number): PageElement {
    const text = field === undefined ? '–' : `${skipped > 0 ? '…' : ''}${field.value.slice(skipped, skipped + 200)}`
    const value = this.page.make(this.isNew(field) ? 'mark' : 'span', text)
    value.title = field === undefined ? 'absent' : `since event #${field.since}`
    return value
  }

  /** The length of the common prefix to omit from long values, ending before the first field that differs. */
  sameBeginning(values: readonly string[]): number {
    const [first = '', ...others] = values
    if (others.every((value) => value === first)) return 0
    let length = 0
    while (length < first.length && others.every((value) => value[length] === first[length])) length++
    const field = Math.max(first.lastIndexOf(', ', length - 1) + 2, first.lastIndexOf('{', length - 1) + 1)
    return field > 12 ? field : 0
  }

  cell(tag: string, text: string, scope: string): PageElement {
    const cell = this.page.make(tag, text)
    cell.title = text
    cell.setAttribute('scope', scope)
    return cell
  }
}
