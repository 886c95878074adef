dockherd_folder(model LINKS dockherd_placement)
