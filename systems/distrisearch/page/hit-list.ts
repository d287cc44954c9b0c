import type { PageElement, PageEvent } from './dom.ts'
import type { PageTools } from './tools.ts'

export interface ShownHit {
  readonly id: string
  readonly node: string
  readonly path: string
  readonly type: string
  readonly sizeBytes: number
  readonly modified: string
  readonly snippet: string
  readonly problem?: string
  /** The ranges of the snippet to highlight. */
  readonly marked: readonly (readonly [from: number, to: number])[]
}

interface Described {
  readonly copies: readonly string[]
  readonly hash: string
  readonly revision: number
}

/** A hit and its elements. */
interface Item {
  readonly hit: ShownHit
  /** The displayed data as JSON. The elements are reused while it is unchanged. */
  readonly text: string
  readonly row: PageElement
  readonly link: PageElement
  readonly opener: PageElement
  readonly details: PageElement
}

/** The list of search results. Each has a download link and expands to show its replicas. */
export class HitList {
  readonly tools: PageTools
  readonly list: PageElement
  items: readonly Item[] = []
  /** The file that the delete dialog refers to. */
  doomed: Item | undefined = undefined

  constructor(tools: PageTools) {
    this.tools = tools
    this.list = tools.element('hits')
    this.list.addEventListener('keydown', (event) => this.move(event))
    tools.element('keep').addEventListener('click', () => tools.element('question').close())
    tools.element('delete').addEventListener('click', () => void this.remove())
  }

  show(hits: readonly ShownHit[]): void {
    const known = new Map(this.items.map((item) => [item.hit.id, item]))
    this.place(
      hits.map((hit) => {
        const { id, node, path, sizeBytes, modified, snippet, marked } = hit
        const text = JSON.stringify([id, node, path, sizeBytes, modified, snippet, marked, hit.problem])
        const before = known.get(id)
        if (before?.text === text) return before
        const item = this.itemOf(hit, text)
        if (before?.details.hidden === false) void this.open(item)
        return item
      }),
    )
  }

  /** Replaces the list. Focus stays on the same hit, or moves to the one that takes its position. */
  place(items: readonly Item[]): void {
    if (items.length === this.items.length && items.every((item, place) => item === this.items[place])) return
    const focused = this.tools.page.activeElement
    const place = this.items.findIndex(({ row }) => row.contains(focused))
    const id = this.items[place]?.hit.id
    this.items = items
    this.list.replaceChildren(...items.map(({ row }) => row))
    if (place === -1) return
    if (focused?.isConnected === true) focused.focus({ preventScroll: true })
    else this.focusAt(items.some(({ hit }) => hit.id === id) ? items.findIndex(({ hit }) => hit.id === id) : place)
  }

  focusAt(place: number): void {
    const item = this.items[Math.min(place, this.items.length - 1)]
    ;(item?.link ?? this.tools.element('words')).focus()
  }

  focusFirst(): boolean {
    this.items[0]?.link.focus()
    return this.items.length > 0
  }

  move(event: PageEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return
    const place = this.items.findIndex(({ row }) => row.contains(event.target))
    const last = this.items.length - 1
    const next = { ArrowDown: Math.min(place + 1, last), ArrowUp: place - 1, Home: 0, End: last }[event.key]
    if (next === undefined || place === -1) return
    event.preventDefault()
    if (next === -1) this.tools.element('words').focus()
    else this.focusAt(next)
  }

  // Rendering a hit

  itemOf(hit: ShownHit, text: string): Item {
    const { tools } = this
    const names = hit.path.split('/')
    const name = names.pop()!
    const link = tools.make('a', 'name', tools.name(name))
    link.setAttribute('href', `/api/files/${hit.id}/download`)
    link.setAttribute('download', '')
    link.title = `Download ${tools.isolated(name)}`
    const details = tools.make('div', 'details')
    details.hidden = true
    const opener = tools.button('quiet', 'Details', () => (details.hidden ? void this.open(item) : this.close(item)))
    opener.setAttribute('aria-expanded', 'false')
    opener.setAttribute('aria-label', `Details of ${tools.isolated(name)}`)
    const folders = [hit.node, ...names].flatMap((folder, place) => [
      ...(place === 0 ? [] : [' / ']),
      tools.name(folder),
    ])
    const about = tools.make('p', 'about', tools.make('span', 'place', ...folders))
    // Show the type separately, because a name can disguise its extension.
    if (hit.type !== '') about.append(tools.make('span', '', tools.name(hit.type)))
    about.append(tools.make('span', '', tools.size(hit.sizeBytes)), tools.make('span', '', tools.time(hit.modified)))
    if (hit.problem !== undefined) about.append(tools.make('span', '', hit.problem))
    const row = tools.make('li', '', tools.make('div', 'line', link, opener), about)
    if (hit.snippet !== '') row.append(this.snippetOf(hit))
    row.append(details)
    const item: Item = { hit, text, row, link, opener, details }
    return item
  }

  snippetOf({ snippet, marked }: ShownHit): PageElement {
    const parts: (PageElement | string)[] = []
    let at = 0
    for (const [from, to] of marked) {
      parts.push(snippet.slice(at, from), this.tools.make('mark', '', snippet.slice(from, to)))
      at = to
    }
    const element = this.tools.make('p', 'snippet', ...parts, snippet.slice(at))
    element.setAttribute('dir', 'auto')
    return element
  }

  close({ details, opener }: Item): void {
    details.hidden = true
    opener.setAttribute('aria-expanded', 'false')
  }

  async open(item: Item): Promise<void> {
    const { tools } = this
    const { hit, details, opener } = item
    const isNew = details.hidden
    details.hidden = false
    opener.setAttribute('aria-expanded', 'true')
    if (isNew) details.replaceChildren(tools.make('p', 'muted', 'Looking up replicas…'))
    try {
      const { copies, hash, revision } = (await tools.ask(`/api/files/${hit.id}`)) as Described
      const nodes = copies.flatMap((node, place) => [...(place === 0 ? [] : [', ']), tools.name(node)])
      const facts = tools.make(
        'dl',
        '',
        tools.make('dt', '', tools.count(copies.length, 'copy').replace('copys', 'copies')),
        tools.make('dd', 'copies', ...(nodes.length === 0 ? ['no replica is reachable'] : nodes)),
        tools.make('dt', '', 'Version'),
        tools.make('dd', '', String(revision)),
        tools.make('dt', '', 'SHA-256'),
        tools.make('dd', 'hash', hash),
      )
      // On a refresh, keep the button, which may have the focus.
      if (isNew)
        details.replaceChildren(
          facts,
          tools.button('danger', 'Delete…', () => this.question(item)),
        )
      else (details as PageElement & { readonly firstChild: PageElement & Replaceable }).firstChild.replaceWith(facts)
    } catch (error) {
      if (isNew)
        details.replaceChildren(tools.make('p', 'failed', `Details are unavailable: ${(error as Error).message}.`))
    }
  }

  /** Reloads the replica lists of expanded hits after a membership change. */
  refreshCopies(): void {
    for (const item of this.items) if (!item.details.hidden) void this.open(item)
  }

  // Deleting

  question(item: Item): void {
    this.doomed = item
    const { node, path } = item.hit
    this.tools.element('doomed').replaceChildren(this.tools.name(path.slice(path.lastIndexOf('/') + 1)))
    this.tools.element('warning').textContent =
      node === 'uploads'
        ? 'All copies will be deleted. Only a backup can restore the file.'
        : 'All copies will be deleted. The original stays in its watched folder, and is shared again if it changes.'
    this.tools.element('undeleted').textContent = ''
    this.tools.element('question').showModal()
    this.tools.element('keep').focus()
  }

  async remove(): Promise<void> {
    const { hit } = this.doomed!
    const place = this.items.indexOf(this.doomed!)
    const button = this.tools.element('delete')
    button.disabled = true
    try {
      await this.tools.ask(`/api/files/${hit.id}`, { method: 'DELETE' })
      this.tools.element('question').close()
      this.forget(hit.id)
      // If the deletion event arrived first, the element to which the dialog returns the focus is gone.
      if (!this.list.contains(this.tools.page.activeElement)) this.focusAt(Math.max(0, place))
      this.tools.announce(`${this.tools.isolated(hit.path)} is deleted.`)
    } catch (error) {
      this.tools.element('undeleted').textContent = `Not deleted: ${(error as Error).message}.`
      // A button loses the focus when it is disabled.
      this.tools.element('keep').focus()
    }
    button.disabled = false
  }

  /** Removes a deleted file from the list. */
  forget(id: string): void {
    this.place(this.items.filter(({ hit }) => hit.id !== id))
  }
}

interface Replaceable {
  replaceWith(other: PageElement): void
}
