/// Only for the module path; the class path needs none.
module example.observer {
    requires io.tamada.client;
}
