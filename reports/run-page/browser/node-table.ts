import type { PageElement } from '../../timeline/dom.ts'
import type { Field } from './run-model.ts'
import type { RunView } from './run-view.ts'
import { indent } from './indent.ts'

/**
 * The node states at the selected event, with a column per node and a row per field. Fields that differ between nodes
 * of one role come first, since most failures involve servers that disagree.
 */
export class NodeTable {
  readonly page: RunView
  /** The sections that the user has expanded. */
  readonly open = new Set<string>()

  constructor(page: RunView) {
    this.page = page
  }

  draw(): void {
    const { page } = this
    const { parts } = page.model.data
    const shown = page.columns.filter((node) => parts[node] !== '')
    const names = [...new Set(shown.map((node) => parts[node]!))].sort((a, b) => this.rank(a) - this.rank(b))
    page.element('states').replaceChildren(
      ...names.map((part, index) =>
        this.part(
          part,
          shown.filter((node) => parts[node] === part),
          index === 0,
        ),
      ),
    )
  }

  /** Clients come last, because their state rarely explains a failure. */
  rank(part: string): number {
    return part === 'client' ? 1 : 0
  }

  part(part: string, nodes: readonly number[], isFirst: boolean): PageElement {
    const { page } = this
    const fields = nodes.map((node) => page.model.fieldsAt(node, page.cursor))
    const names = this.order(fields)
    // Nodes that are down have no state, and are left out of the comparison.
    const alive = fields.filter((own) => own.size > 0)
    const differs = (name: string): boolean => new Set(alive.map((own) => own.get(name)?.value)).size > 1
    const changed = (name: string): boolean => fields.some((own) => this.isNew(own.get(name)))
    const isAlone = nodes.length === 1
    const relevant = names.filter((name) => isAlone || differs(name) || changed(name))
    const others = names.filter((name) => !relevant.includes(name))
    const box = page.make('details', '', 'part')
    box.open = isFirst !== this.open.has(part)
    const title = page.make('summary', nodes.length === 1 ? part : `${part}s`)
    title.addEventListener('click', () => {
      if (this.open.has(part)) this.open.delete(part)
      else this.open.add(part)
    })
    box.append(title, this.table(nodes, fields, relevant))
    if (others.length === 0) return box
    const rest = page.make('details', '', 'rest')
    const key = `${part} rest`
    rest.open = this.open.has(key)
    const words = page.make('summary', `${others.length} identical fields`)
    words.addEventListener('click', () => {
      if (this.open.has(key)) this.open.delete(key)
      else this.open.add(key)
    })
    rest.append(words, this.table(nodes, fields, others))
    box.append(rest)
    return box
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

  table(
    nodes: readonly number[],
    fields: readonly ReadonlyMap<string, Field>[],
    names: readonly string[],
  ): PageElement {
    const { page } = this
    const table = page.make('table', '')
    const head = page.make('tr', '')
    head.append(page.make('th', ''), ...nodes.map((node) => this.cell('th', page.model.node(node), 'col')))
    table.append(head)
    const isLong = (name: string): boolean =>
      fields.some((own) => (own.get(name)?.value.length ?? 0) > Math.max(10, 40 / nodes.length))
    for (const name of names.filter((one) => !isLong(one))) {
      const row = page.make('tr', '')
      row.append(this.cell('th', name, 'row'))
      for (const own of fields) {
        const cell = page.make('td', '')
        cell.append(this.value(own.get(name), 0))
        row.append(cell)
      }
      table.append(row)
    }
    const box = page.make('div', '', 'fields')
    box.append(table, ...names.filter(isLong).flatMap((name) => this.longField(name, nodes, fields)))
    return box
  }

  /** A line for each node, which expands to the whole value. */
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
      return [line]
    })
    return [page.make('h2', name), ...lines]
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
