import { checkOperations, simulation } from 'petrel/testing'
import defineTests from './payment.cjs'

defineTests({ checkOperations, simulation })
