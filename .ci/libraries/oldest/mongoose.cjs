module.exports = require('mongoose')
