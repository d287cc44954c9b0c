import type { PageEvent } from './dom.ts'
import type { HitList, ShownHit } from './hit-list.ts'
import type { PageTools, Refusal } from './tools.ts'

interface Found {
  readonly hits: readonly ShownHit[]
  readonly unanswered: readonly string[]
  readonly isWhole: boolean
  readonly hasUnsearchedText?: boolean
}

/** The search form and its results. The query is mirrored in the URL. */
export class SearchView {
  readonly tools: PageTools
  readonly hits: HitList
  /** The minimum interval between requests. */
  readonly everyMs = 300
  /** Typing after a pause this long creates a new browser history entry. */
  readonly pauseMs = 2000
  readonly firstLimit = 50
  readonly mostHits = 1000
  limit = this.firstLimit
  timer: number | undefined = undefined
  /** The time of the last request, from `performance.now()`. */
  askedMs = -Infinity
  changedMs = -Infinity
  /** Numbers the requests, so that only the latest response is shown. */
  asked = 0
  hasFailed = false
  /** The index of the hit to focus once more results have loaded. */
  goOnAt = 0

  constructor(tools: PageTools, hits: HitList) {
    this.tools = tools
    this.hits = hits
    const form = tools.element('search')
    form.addEventListener('input', () => this.change(150))
    form.addEventListener('submit', (event) => {
      event.preventDefault()
      this.change(0)
    })
    tools.element('words').addEventListener('keydown', (event) => this.goDown(event))
    tools.element('clear').addEventListener('click', () => this.clearFilters())
    tools.element('again').addEventListener('click', () => this.ask(0))
    tools.element('more').addEventListener('click', () => {
      this.goOnAt = this.hits.items.length
      this.limit = Math.min(4 * this.limit, this.mostHits)
      this.ask(0)
    })
    tools.window.addEventListener('popstate', () => {
      this.readAddress()
      this.ask(0)
    })
    this.readAddress()
    tools.element('filters').open = this.filters().length > 0 || tools.window.matchMedia('(min-width: 52rem)').matches
  }

  goDown(event: PageEvent): void {
    if (event.key !== 'ArrowDown' || event.isComposing || !this.hits.focusFirst()) return
    event.preventDefault()
  }

  // The query

  field(id: string): string {
    return this.tools.element(id).value.trim()
  }

  /** The form's values as parameters for `/api/search` and the page URL. */
  parameters(): URLSearchParams {
    const [minimumBytes = '', maximumBytes = ''] = this.field('size').split('-')
    const given = {
      // Not trimmed: a trailing space marks the last word as complete.
      q: this.field('words') === '' ? '' : this.tools.element('words').value,
      type: this.field('type'),
      folder: this.field('folder'),
      minimumBytes,
      maximumBytes,
      modifiedFrom: this.timeOf(this.field('from'), 'T00:00:00.000'),
      modifiedUntil: this.timeOf(this.field('until'), 'T23:59:59.999'),
    }
    return new URLSearchParams(Object.entries(given).filter(([, value]) => value !== ''))
  }

  filters(): readonly string[] {
    return ['type', 'folder', 'size', 'from', 'until'].filter((id) => this.field(id) !== '')
  }

  /** Dates are in the user's time zone. */
  timeOf(day: string, time: string): string {
    const moment = new Date(`${day}${time}`)
    return Number.isNaN(moment.getTime()) ? '' : moment.toISOString()
  }

  dayOf(time: string): string {
    const moment = new Date(time)
    if (Number.isNaN(moment.getTime())) return ''
    const parts = [moment.getFullYear(), moment.getMonth() + 1, moment.getDate()]
    return parts.map((part, place) => String(part).padStart(place === 0 ? 4 : 2, '0')).join('-')
  }

  readAddress(): void {
    const given = new URLSearchParams(this.tools.window.location.search)
    const fill = (id: string, value: string | null): void => void (this.tools.element(id).value = value ?? '')
    fill('words', given.get('q'))
    fill('type', given.get('type'))
    fill('folder', given.get('folder'))
    fill('from', this.dayOf(given.get('modifiedFrom') ?? ''))
    fill('until', this.dayOf(given.get('modifiedUntil') ?? ''))
    this.fillSize(given.get('minimumBytes') ?? '', given.get('maximumBytes') ?? '')
    this.limit = this.firstLimit
    this.changedMs = -Infinity
  }

  /** Selects a size range, adding an option if the URL has a custom one. */
  fillSize(least: string, most: string): void {
    const size = this.tools.element('size')
    const isGiven = /^\d*$/.test(least) && /^\d*$/.test(most) && least + most !== ''
    const value = isGiven ? `${least}-${most}` : ''
    size.value = value
    if (size.value === value) return
    const upTo = most === '' ? 'or more' : `to ${this.tools.size(Number(most))}`
    const option = this.tools.make('option', '', `${this.tools.size(Number(least))} ${upTo}`)
    option.value = value
    size.append(option)
    size.value = value
  }

  clearFilters(): void {
    for (const id of ['type', 'folder', 'size', 'from', 'until']) this.tools.element(id).value = ''
    this.tools.element('words').focus()
    this.change(0)
  }

  change(delayMs: number): void {
    this.limit = this.firstLimit
    this.ask(delayMs)
  }

  /** Updates the URL and title. Continuous typing replaces the last history entry. */
  writeAddress(parameters: URLSearchParams): void {
    const { location, history } = this.tools.window
    const search = parameters.size === 0 ? '' : `?${parameters}`
    const nowMs = performance.now()
    if (search !== location.search) {
      const isNew = nowMs - this.changedMs > this.pauseMs
      history[isNew ? 'pushState' : 'replaceState'](null, '', `${location.pathname}${search}`)
      this.changedMs = nowMs
    }
    const words = parameters.get('q')
    this.tools.page.title = words === null ? 'DistriSearch' : `${this.tools.isolated(words)} · DistriSearch`
  }

  // Results

  /** Schedules a debounced, rate-limited search. The form is read when it runs. */
  ask(delayMs: number): void {
    this.tools.window.clearTimeout(this.timer)
    const waitMs = Math.max(delayMs, this.askedMs + this.everyMs - performance.now())
    this.timer = this.tools.window.setTimeout(() => void this.search(), waitMs)
  }

  /** Repeats the search after a cluster event, at most once a second. */
  refresh(): void {
    if (this.timer === undefined) this.ask(1000)
  }

  async search(): Promise<void> {
    this.timer = undefined
    const number = ++this.asked
    const parameters = this.parameters()
    this.writeAddress(parameters)
    const query = new URLSearchParams(parameters)
    query.set('q', this.withBeginning(parameters.get('q') ?? ''))
    query.set('limit', String(this.limit))
    const results = this.tools.element('results')
    results.setAttribute('aria-busy', 'true')
    try {
      const answer = this.tools.ask(`/api/search?${query}`)
      // Take the time after sending, so that slow preparation does not shorten the interval.
      this.askedMs = performance.now()
      const found = (await answer) as Found
      if (number === this.asked) this.show(found, parameters)
    } catch (error) {
      if (number === this.asked) this.fail(error as Refusal)
    }
    if (number === this.asked) results.removeAttribute('aria-busy')
  }

  /** Turns the word being typed into a prefix query. */
  withBeginning(words: string): string {
    const isInPhrase = words.split('"').length % 2 === 0
    return !isInPhrase && /[\p{L}\p{N}]{2}$/u.test(words) ? `${words}*` : words
  }

  show({ hits, unanswered, isWhole, hasUnsearchedText = false }: Found, parameters: URLSearchParams): void {
    this.hasFailed = false
    this.hits.show(hits)
    const mayBeMore = hits.length >= this.limit
    const count = this.tools.count(hits.length, 'file')
    this.tools.tell('count', hits.length === 0 ? '' : mayBeMore ? `The first ${count}` : count)
    this.tools.show('count', true)
    this.tools.show('problem', false)
    if (this.goOnAt > 0 && hits.length > this.goOnAt) this.hits.focusAt(this.goOnAt)
    this.goOnAt = 0
    this.tools.show('more', mayBeMore && this.limit < this.mostHits)
    const missing = isWhole
      ? 'other replicas responded, so nothing is missing.'
      : 'results may be incomplete or out of date.'
    const names = unanswered.map((name) => this.tools.isolated(name)).join(', ')
    const isAnsweredByAll = unanswered.length === 0 && (isWhole || hasUnsearchedText)
    const notes = isAnsweredByAll ? [] : [`No answer from ${names || 'some nodes'}: ${missing}`]
    if (hasUnsearchedText) notes.push('Some files are only partly searchable, so a match in them may be missing.')
    const note = notes.join(' ')
    if (this.tools.tell('unanswered', note) && note !== '') this.tools.announce(note)
    this.showNothing(hits.length > 0, parameters)
  }

  showNothing(hasHits: boolean, parameters: URLSearchParams): void {
    const filters = this.filters().length
    const isFiltered = filters > 0
    this.tools.tell('filters-title', isFiltered ? `Filters (${filters})` : 'Filters')
    const hadHits = this.tools.element('nothing').hidden
    this.tools.show('nothing', !hasHits)
    this.tools.show('clear', isFiltered)
    if (hasHits) return
    const isGuest = this.tools.page.body.className === 'guest'
    const withoutFiles = isGuest
      ? ['No public files', 'Log in to see private files, or to upload some.']
      : ['No files yet', 'Drop some here, or start a node with --folder to share a folder.']
    const [headline, advice] =
      parameters.size === 0
        ? withoutFiles
        : isFiltered
          ? ['Nothing found', 'Try clearing the filters.']
          : ['Nothing found', 'A file must contain every word. Try fewer words, or only the start of a word.']
    this.tools.tell('headline', headline!)
    if (hadHits) this.tools.announce(headline!)
    this.tools.tell('advice', advice!)
  }

  /** Shows an error, keeping the previous results. */
  fail({ message, status }: Refusal): void {
    this.hasFailed = true
    const reason = status === 400 ? `Invalid search: ${message}.` : `Search is unavailable: ${message}.`
    const staleness = this.hits.items.length === 0 ? '' : ' The files below are from an earlier search.'
    this.tools.tell('reason', reason + staleness)
    this.tools.tell('count', '')
    this.tools.tell('unanswered', '')
    this.tools.show('problem', true)
    this.tools.show('nothing', false)
  }
}
