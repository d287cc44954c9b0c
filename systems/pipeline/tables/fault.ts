import { TextFault } from '../../../runtime/text/fault.ts'

/** An error in a table file, with its line number. */
export class TableFault extends TextFault {
  override readonly name = 'TableFault'
}
