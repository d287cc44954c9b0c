import type { PageElement, PageEvent } from './dom.ts'
import type { Downloads } from './downloads.ts'
import type { PageTools, Refusal } from './tools.ts'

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
  /** Guests are not told which nodes have a file. */
  readonly copies?: readonly string[]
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
  /** The part of the details that is loaded from the node. */
  readonly facts: PageElement
}

/** The list of search results. Each has a download link and expands to show its replicas. */
export class HitList {
  readonly tools: PageTools
  readonly downloads: Downloads
  readonly list: PageElement
  items: readonly Item[] = []
  /** The file that the delete dialog refers to. */
  doomed: Item | undefined = undefined

  constructor(tools: PageTools, downloads: Downloads) {
    this.tools = tools
    this.downloads = downloads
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
    const address = `/api/files/${hit.id}/download`
    link.setAttribute('href', address)
    link.setAttribute('download', '')
    link.addEventListener('click', (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey || event.shiftKey) return
      event.preventDefault()
      void this.downloads.start(address, name)
    })
    link.title = `Download ${tools.isolated(name)}`
    const facts = tools.make('div', 'facts')
    const deleter = tools.button('danger', 'Delete…', () => this.question(item))
    const details = tools.make('div', 'details', facts, deleter)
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
    const item: Item = { hit, text, row, link, opener, details, facts }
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

  async open({ hit, details, facts, opener }: Item): Promise<void> {
    const { tools } = this
    if (details.hidden) facts.replaceChildren(tools.make('p', 'muted', 'Loading the details…'))
    details.hidden = false
    opener.setAttribute('aria-expanded', 'true')
    try {
      const described = (await tools.ask(`/api/files/${hit.id}`)) as Described
      facts.replaceChildren(this.factsOf(described))
    } catch (error) {
      facts.replaceChildren(tools.make('p', 'failed', `Details are unavailable: ${(error as Error).message}.`))
    }
  }

  factsOf({ copies, hash, revision }: Described): PageElement {
    const { tools } = this
    const list = tools.make('dl', '')
    if (copies !== undefined) {
      const nodes = copies.flatMap((node, place) => [...(place === 0 ? [] : [', ']), tools.name(node)])
      list.append(
        tools.make('dt', '', tools.count(copies.length, 'copy').replace('copys', 'copies')),
        tools.make('dd', 'copies', ...(nodes.length === 0 ? ['no replica is reachable'] : nodes)),
      )
    }
    list.append(tools.make('dt', '', 'Version'), tools.make('dd', '', String(revision)))
    list.append(tools.make('dt', '', 'SHA-256'), tools.make('dd', 'hash', hash))
    return list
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
      const wasThere = await this.deleteFile(hit.id)
      this.tools.element('question').close()
      this.forget(hit.id)
      // If the deletion event arrived first, the element to which the dialog returns the focus is gone.
      if (!this.list.contains(this.tools.page.activeElement)) this.focusAt(Math.max(0, place))
      const called = this.tools.isolated(hit.path)
      if (wasThere) this.tools.announce(`${called} is deleted.`)
      else this.tools.notify('', `${called} had already been deleted.`)
    } catch (error) {
      const { mayHaveEffect, message } = error as Refusal
      const outcome = mayHaveEffect ? 'The file may or may not have been deleted' : 'Not deleted'
      this.tools.element('undeleted').textContent = `${outcome}: ${message}.`
      // A button loses the focus when it is disabled.
      this.tools.element('keep').focus()
    }
    button.disabled = false
  }

  /** Returns false if the file was already gone. */
  async deleteFile(id: string): Promise<boolean> {
    try {
      await this.tools.ask(`/api/files/${id}`, { method: 'DELETE' })
      return true
    } catch (error) {
      if ((error as Refusal).status !== 404) throw error
      return false
    }
  }

  /** Removes a deleted file from the list. */
  forget(id: string): void {
    this.place(this.items.filter(({ hit }) => hit.id !== id))
  }
}
