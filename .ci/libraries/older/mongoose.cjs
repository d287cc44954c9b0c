// Petrel knows a package by its folder, so an older version needs a workspace instead of an alias.
module.exports = require('mongoose')
