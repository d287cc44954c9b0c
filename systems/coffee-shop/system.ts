import { ANSWER_COLUMNS } from '../../nodes/coffee-shop/answers.ts'
import { coffeeShopPipeline } from '../../nodes/coffee-shop/pipeline.ts'
import type { PipelineSystem } from '../pipeline/pipeline-system.ts'
import { compute, INPUT_RULES } from './compute.ts'
import { makeData } from './make-data.ts'

/** Four queries over the sales of coffee shops. */
export const coffeeShopSystem: PipelineSystem = {
  name: 'coffee-shop',
  pipeline: (instances) => coffeeShopPipeline({ instances }),
  answers: ANSWER_COLUMNS,
  ranked: ['query_2_quantity', 'query_2_profit'],
  joinedColumns: { item_name: 'menu_items', store_name: 'stores', birthdate: 'users' },
  inputRules: INPUT_RULES,
  compute: async (folder, { reading, top, signal }) => {
    const { tally, ...found } = await compute(folder, reading, signal)
    return { ...found, answers: tally.answers(top) }
  },
  makeData: ({ size, ...request }) => makeData({ ...request, transactions: size }),
}
