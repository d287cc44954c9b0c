/** A multiple-choice question. With `canType`, it also accepts free text. */
export interface Question {
  readonly ask: string
  readonly options: readonly string[]
  readonly canType?: boolean
  /** The index of the initially selected option. Default: 0. */
  readonly chosen?: number
  /** `option` is the selected index, or undefined if `text` was typed. */
  readonly answered: (option: number | undefined, text: string) => void
}

/** The number of options visible at once. */
const MAX_SHOWN = 9

/** An on-screen question, answered by number, by moving the selection or by typing. */
export class Prompt {
  private readonly question: Question
  private chosen: number
  private typed = ''

  constructor(question: Question) {
    this.question = question
    this.chosen = question.chosen ?? 0
  }

  /** Whether letter keys are text input rather than commands. */
  get isTyping(): boolean {
    return this.question.canType === true
  }

  get story(): readonly string[] {
    const { ask, options } = this.question
    const first = Math.max(0, Math.min(this.chosen - MAX_SHOWN + 1, options.length - MAX_SHOWN))
    const shown = options.slice(first, first + MAX_SHOWN).map((option, place) => {
      const index = first + place
      const isChosen = index === this.chosen && this.typed === ''
      return `${isChosen ? '>' : ' '} ${this.isTyping ? '' : `${index + 1}  `}${option}`
    })
    return [ask, ...shown]
  }

  get keys(): string {
    if (!this.isTyping)
      return `${this.question.options.length > 1 ? 'a number, or ' : ''}j/k and Enter choose  Esc cancel`
    const typed = this.typed === '' ? 'type it' : `${this.typed}_`
    return `${typed}   ${this.question.options.length === 0 ? '' : 'up/down choose  '}Enter confirm  Esc cancel`
  }

  /** Returns false once the prompt is answered or cancelled. */
  press(key: string): boolean {
    const { options, answered } = this.question
    if (key === 'escape') return false
    if (key === 'enter') {
      if (this.typed === '' && options.length === 0) return true
      answered(this.typed === '' ? this.chosen : undefined, this.typed)
      return false
    }
    if (key === 'up' || (key === 'k' && !this.isTyping)) this.chosen = Math.max(0, this.chosen - 1)
    else if (key === 'down' || (key === 'j' && !this.isTyping))
      this.chosen = Math.max(0, Math.min(options.length - 1, this.chosen + 1))
    else if (this.isTyping) this.type(key)
    else if (/^[1-9]$/.test(key) && Number(key) <= options.length) {
      answered(Number(key) - 1, '')
      return false
    }
    return true
  }

  private type(key: string): void {
    if (key === 'backspace') this.typed = [...this.typed].slice(0, -1).join('')
    else if ([...key].length === 1) this.typed += key
  }
}
