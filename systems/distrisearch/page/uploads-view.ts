import type { ChosenFile, ChosenFiles, Unreadable } from './chosen-files.ts'
import type { PageElement, PageEvent, PageFile } from './dom.ts'
import type { PageTools } from './tools.ts'
import type { Outcome, Stage, Transfer } from './transfer.ts'

type NewTransfer = new (
  tools: PageTools,
  file: PageFile,
  path: string,
  tell: (stage: Stage, sentBytes: number) => void,
) => Transfer
type NewChosenFiles = new (
  add: (files: readonly ChosenFile[]) => void,
  refuse: (unreadable: Unreadable) => void,
) => ChosenFiles

/** The elements that show one upload. */
interface Row {
  readonly element: PageElement
  readonly bar: PageElement
  readonly state: PageElement
  readonly buttons: PageElement
}

interface Job extends ChosenFile {
  /** The hash of the stored file that this one may replace. */
  readonly replaces?: string
  /** The existing row, if this is a retry. */
  readonly row?: Row
}

/** The upload queue. Runs several uploads at once, and shows their progress and errors. */
export class UploadsView {
  readonly tools: PageTools
  readonly newTransfer: NewTransfer
  readonly chosen: ChosenFiles
  readonly atOnce = 3
  /** How many completed uploads stay in the list. */
  readonly mostStoredRows = 5
  readonly waiting: Job[] = []
  readonly going = new Set<Transfer>()
  readonly storedRows: PageElement[] = []
  /** The failed uploads, each with the job that retries it, if there is one. */
  readonly unsent = new Map<Row, Job | null>()
  stored = 0
  /** The files that were stopped before they had a row. */
  dropped = 0

  constructor(tools: PageTools, newTransfer: NewTransfer, newChosenFiles: NewChosenFiles) {
    this.tools = tools
    this.newTransfer = newTransfer
    this.chosen = new newChosenFiles(
      (files) => this.add(files),
      ({ path, problem }) => {
        this.fail(this.rowOf(path), problem)
        this.summarize()
      },
    )
    for (const kind of ['files', 'folder']) {
      const field = tools.element(`${kind}-field`)
      tools.element(`${kind}-button`).addEventListener('click', () => field.click())
      field.addEventListener('change', () => this.chosen.takeFrom(field))
    }
    tools.element('stop').addEventListener('click', () => this.stop())
    tools.element('replace-all').addEventListener('click', () => this.replaceAll())
    this.takeDrops()
    tools.window.addEventListener('beforeunload', (event) => {
      if (this.isBusy()) event.preventDefault()
    })
  }

  isBusy(): boolean {
    return this.going.size + this.waiting.length > 0
  }

  takeDrops(): void {
    const { page } = this.tools
    const veil = this.tools.element('veil')
    const isOfFiles = ({ dataTransfer }: PageEvent): boolean => dataTransfer?.types.includes('Files') === true
    page.addEventListener('dragover', (event) => {
      if (!isOfFiles(event)) return
      event.preventDefault()
      veil.hidden = false
    })
    page.addEventListener('dragleave', ({ relatedTarget }) => {
      if (relatedTarget === null) veil.hidden = true
    })
    page.addEventListener('drop', (event) => {
      veil.hidden = true
      if (!isOfFiles(event)) return
      event.preventDefault()
      void this.chosen.takeDropped(event.dataTransfer!)
    })
  }

  /** Queues files, replacing failed uploads with the same paths. */
  add(files: readonly ChosenFile[]): void {
    const paths = new Set(files.map(({ path }) => path))
    for (const [row, job] of this.unsent) {
      if (job === null || !paths.has(job.path)) continue
      this.unsent.delete(row)
      row.element.remove()
    }
    this.waiting.push(...files)
    this.goOn()
  }

  goOn(): void {
    while (this.going.size < this.atOnce && this.waiting.length > 0) {
      const job = this.waiting.shift()!
      void this.send(job, job.row ?? this.rowOf(job.path))
    }
    this.summarize()
  }

  async send(job: Job, row: Row): Promise<void> {
    const { file, path, replaces } = job
    const transfer = new this.newTransfer(this.tools, file, path, (stage, sentBytes) =>
      this.showStage(row, stage, sentBytes, file.size),
    )
    transfer.replaces = replaces
    this.going.add(transfer)
    try {
      const outcome = await transfer.send()
      if (outcome.kind === 'taken') {
        this.fail(row, 'a different file with this name exists', 'Replace it', { ...job, replaces: outcome.hash })
      } else if (outcome.kind === 'unknown') {
        this.fail(row, '', 'Try again', job)
        row.state.textContent = 'Stopped, but the node did not answer, so the file may have been stored.'
      } else this.finish(outcome, row, transfer.isStopped)
    } catch (error) {
      this.fail(row, (error as Error).message, 'Try again', job)
    }
    this.going.delete(transfer)
    this.goOn()
  }

  /** Cancels the uploads, or closes the list if none is active. */
  stop(): void {
    if (this.isBusy()) {
      for (const job of this.waiting) {
        if (job.row === undefined) this.dropped++
        else this.fail(job.row, 'stopped', 'Try again', job)
      }
      this.waiting.length = 0
      for (const transfer of this.going) transfer.stop()
    } else {
      this.stored = 0
      this.dropped = 0
      this.storedRows.length = 0
      this.unsent.clear()
      this.tools.element('transfers').replaceChildren()
      this.tools.show('uploads', false)
    }
    this.summarize()
  }

  again(row: Row, job: Job): void {
    this.unsent.delete(row)
    row.element.className = ''
    row.bar.hidden = false
    row.state.textContent = 'waiting'
    const hadFocus = row.buttons.contains(this.tools.page.activeElement)
    row.buttons.replaceChildren()
    if (hadFocus) row.element.focus()
    this.waiting.push({ ...job, row })
    this.goOn()
  }

  replaceAll(): void {
    const taken = [...this.unsent].filter(([, job]) => job?.replaces !== undefined)
    for (const [row, job] of taken) this.again(row, job!)
  }

  // Rendering

  rowOf(path: string): Row {
    const { tools } = this
    const bar = tools.make('progress', '')
    bar.setAttribute('aria-label', `Upload progress of ${tools.isolated(path)}`)
    const [state, buttons] = [tools.make('span', 'muted', 'starting'), tools.make('span', 'buttons')]
    const element = tools.make('li', '', tools.make('p', 'path', tools.name(path)), bar, state, buttons)
    element.setAttribute('tabindex', '-1')
    tools.element('transfers').prepend(element)
    tools.element('uploads').hidden = false
    return { element, bar, state, buttons }
  }

  showStage({ bar, state }: Row, stage: Stage, sentBytes: number, allBytes: number): void {
    if (stage === 'interrupted') {
      state.textContent = 'interrupted: will resume when the node responds'
      return
    }
    bar.setAttribute('max', String(Math.max(1, allBytes)))
    bar.setAttribute('value', String(Math.min(sentBytes, allBytes)))
    const sent = `${this.tools.size(Math.min(sentBytes, allBytes))} of ${this.tools.size(allBytes)}`
    state.textContent = stage === 'storing' ? 'being stored on several nodes…' : sent
  }

  finish(outcome: Outcome, row: Row, wasStopped: boolean): void {
    this.stored++
    row.element.className = 'stored'
    row.bar.hidden = true
    const problem =
      'problem' in outcome && outcome.problem !== undefined ? `, but not fully searchable: ${outcome.problem}` : ''
    const stored = wasStopped ? 'too late to stop: stored' : 'stored'
    row.state.textContent = outcome.kind === 'there already' ? 'already uploaded' : stored + problem
    this.storedRows.push(row.element)
    if (this.storedRows.length > this.mostStoredRows) this.storedRows.shift()!.remove()
  }

  /** Shows a failure, with a retry button if `job` is given. */
  fail(row: Row, problem: string, words = '', job: Job | null = null): void {
    this.unsent.set(row, job)
    row.element.className = 'unsent'
    row.bar.hidden = true
    row.state.textContent = `Not uploaded: ${problem}.`
    row.buttons.replaceChildren(...(job === null ? [] : [this.tools.button('', words, () => this.again(row, job))]))
  }

  summarize(): void {
    const isBusy = this.isBusy()
    const failed = this.unsent.size + this.dropped
    const all = this.stored + failed + this.going.size + this.waiting.length
    const failures = failed === 0 ? '' : `, ${failed} not`
    const stored = `${this.tools.count(this.stored, 'file')} stored${failures}`
    this.tools.element('progress').textContent = isBusy ? `${this.stored} of ${all} stored${failures}` : stored
    this.tools.element('stop').textContent = isBusy ? 'Stop' : 'Close'
    const taken = [...this.unsent.values()].filter((job) => job?.replaces !== undefined).length
    this.tools.show('replace-all', taken > 1)
    // Announce once at the end, not for every file.
    if (!isBusy && all > 0) this.tools.announce(`Upload finished: ${stored}.`)
  }
}
