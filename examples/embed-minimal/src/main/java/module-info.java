/// Only for the module path; the class path needs none.
module example.embed {
    requires io.tamada.node;
}
