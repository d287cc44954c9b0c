import type { PageElement } from '../../timeline/dom.ts'
import type { RunView } from './run-view.ts'

/** Which nodes have a column, and which types of events are listed. */
export class Filters {
  readonly page: RunView
  /** The nodes that the user has hidden, or added to the default columns. */
  readonly hidden = new Set<number>()
  readonly added = new Set<number>()
  readonly hiddenTypes = new Set<string>()
  columns: readonly number[] = []

  constructor(page: RunView) {
    this.page = page
    this.arrange()
    const menu = (id: string, fill: () => readonly PageElement[]): void => {
      page.element(id).addEventListener('toggle', () => page.element(`${id}-list`).replaceChildren(...fill()))
    }
    menu('nodes', () =>
      page.model.data.nodes.map((name, node) =>
        this.choice(name, this.columns.includes(node), (isOn) => page.hideNode(node, !isOn)),
      ),
    )
    menu('types', () =>
      this.types().map((type) =>
        this.choice(type, !this.hiddenTypes.has(type), (isOn) => {
          if (isOn) this.hiddenTypes.delete(type)
          else this.hiddenTypes.add(type)
          page.refresh()
        }),
      ),
    )
  }

  arrange(): void {
    const { shown } = this.page.model.data
    const added = [...this.added].filter((node) => !shown.includes(node)).sort((a, b) => a - b)
    this.columns = [...shown.filter((node) => !this.hidden.has(node)), ...added]
  }

  /** Says in the titles of the menus what the diagram and the list leave out. */
  tellHidden(): void {
    const { page, columns, hiddenTypes } = this
    const nodeCount = page.model.data.nodes.length
    page.element('nodes-title').textContent =
      columns.length === nodeCount ? 'Nodes' : `Nodes (${columns.length} of ${nodeCount})`
    page.element('types-title').textContent = hiddenTypes.size === 0 ? 'Types' : `Types (${hiddenTypes.size} hidden)`
  }

  choice(name: string, isOn: boolean, choose: (isOn: boolean) => void): PageElement {
    const { page } = this
    const label = page.make('label', '')
    const box = page.make('input', '')
    box.setAttribute('type', 'checkbox')
    box.checked = isOn
    box.addEventListener('change', () => choose(box.checked))
    label.append(box, page.make('span', name))
    return label
  }

  /** The message type for message events, and otherwise the event kind. */
  typeOf(event: number): string {
    const { model } = this.page
    const kind = model.kind(event)
    return ['deliver', 'drop', 'duplicate'].includes(kind) ? model.text('label', event) : kind
  }

  types(): readonly string[] {
    const types = new Set<string>()
    for (let event = 1; event <= this.page.model.length; event++) types.add(this.typeOf(event))
    return [...types].sort()
  }

  hideNode(node: number, isHidden: boolean): void {
    if (isHidden) this.hidden.add(node)
    else this.hidden.delete(node)
    if (isHidden) this.added.delete(node)
    else this.added.add(node)
    this.arrange()
  }

  /** An event is hidden if all its nodes are. Events without a node can be hidden only by type. */
  isShown(event: number): boolean {
    if (this.hiddenTypes.size > 0 && this.hiddenTypes.has(this.typeOf(event))) return false
    if (this.hidden.size === 0) return true
    const { model } = this.page
    const [node, peer] = [model.of('node', event), model.of('peer', event)]
    return !this.hidden.has(node) || (peer >= 0 && !this.hidden.has(peer))
  }

  address(): readonly (readonly [name: string, value: string])[] {
    const { model } = this.page
    const names = (nodes: readonly number[]): string => nodes.map((node) => model.node(node)).join(',')
    const parts = [
      ['hide', names([...this.hidden])],
      ['show', names([...this.added].filter((node) => !model.data.shown.includes(node)))],
      ['without', [...this.hiddenTypes].join(',')],
    ] as const
    return parts.filter(([, value]) => value !== '')
  }

  read(fields: URLSearchParams): void {
    const { nodes } = this.page.model.data
    const listed = (name: string): readonly string[] =>
      (fields.get(name) ?? '').split(',').filter((word) => word !== '')
    const fill = <Item>(set: Set<Item>, items: readonly Item[]): void => {
      set.clear()
      for (const item of items) set.add(item)
    }
    const numbers = (names: readonly string[]): readonly number[] =>
      names.map((name) => nodes.indexOf(name)).filter((node) => node >= 0)
    fill(this.hidden, numbers(listed('hide')))
    fill(this.added, numbers(listed('show')))
    fill(this.hiddenTypes, listed('without'))
    this.arrange()
  }
}
