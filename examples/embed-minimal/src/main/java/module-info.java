/// Needed only on the module path.
module example.embed {
    requires io.tamada.node;
}
