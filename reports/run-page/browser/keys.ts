import type { PageElement, PageEvent } from '../../timeline/dom.ts'
import { before } from './halving.ts'
import type { RunPage } from './run-page.ts'

/** Keyboard shortcuts. They work everywhere except in text fields. */
export class Keys {
  readonly page: RunPage

  constructor(page: RunPage) {
    this.page = page
    page.page.addEventListener('keydown', (event) => this.pressed(event))
    page.page.addEventListener('click', ({ target }) => this.closeMenus(target))
    for (const id of ['keys', 'activity-keys']) page.element(id).addEventListener('click', () => this.help())
  }

  /** Closes the menus, except the one that contains `target`. */
  closeMenus(target: PageElement | null): void {
    for (const id of ['save', 'nodes', 'types']) {
      const menu = this.page.element(id)
      if (!menu.contains(target)) menu.open = false
    }
  }

  help(): void {
    const help = this.page.element('help')
    if (help.open) help.close()
    else help.showModal()
  }

  pressed(event: PageEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return
    const { page } = this
    if (page.element('help').open && event.key !== '?') return
    const isTyping = event.target === page.element('search') || event.target === page.element('filter')
    if (event.key === 'Escape') {
      this.closeMenus(null)
      if (event.target?.tagName === 'INPUT') page.element(page.showsActivity ? 'steps' : 'events').focus()
      return
    }
    if (isTyping) {
      if (event.key === 'Enter' && !page.showsActivity) page.goToNext(event.shiftKey ? -1 : 1)
      return
    }
    const move = this.moves()[event.key]
    if (move === undefined) return
    event.preventDefault()
    move()
  }

  moves(): { readonly [key: string]: (() => void) | undefined } {
    const { page } = this
    if (page.showsActivity) {
      const [j, k] = [1, -1].map((by) => () => page.activity!.move(by))
      return { j, k, ArrowDown: j, ArrowUp: k, '/': () => page.element('filter').focus(), '?': () => this.help() }
    }
    const { rows, row, model } = page
    const inSight = Math.max(1, Math.floor(page.list.box.clientHeight / page.list.rowHeight) - 2)
    const odds = model.data.odds.instants.map(([event]) => event)
    const letters = {
      j: () => page.goToRow(row + 1),
      k: () => page.goToRow(row - 1),
      n: () => page.goToNext(1),
      p: () => page.goToNext(-1),
      g: () => page.goToRow(0),
      G: () => page.goToRow(rows.length - 1),
      v: () => page.seek(model.data.end),
      u: () => page.seek(model.causes[page.cursor] || page.cursor),
      a: () => page.showStory(!page.isStory),
      c: () => {
        page.showsCone = !page.showsCone
        page.draw()
      },
      '[': () => page.seek(before(odds, page.cursor) ?? page.cursor),
      ']': () => page.seek(odds.find((event) => event > page.cursor) ?? page.cursor),
      '/': () => page.element('search').focus(),
      '?': () => this.help(),
      ...Object.fromEntries(model.data.conflict.map(({ event }, index) => [String(index + 1), () => page.seek(event)])),
    }
    const arrows = {
      ArrowDown: letters.j,
      ArrowUp: letters.k,
      ArrowRight: letters.j,
      ArrowLeft: letters.k,
      PageDown: () => page.goToRow(row + inSight),
      PageUp: () => page.goToRow(row - inSight),
      Home: letters.g,
      End: letters.G,
    }
    return { ...letters, ...arrows }
  }
}
